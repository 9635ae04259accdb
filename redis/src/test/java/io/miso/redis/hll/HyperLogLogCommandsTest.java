package io.miso.redis.hll;

import io.miso.redis.TestClient;
import io.miso.redis.Transcript;
import org.junit.jupiter.api.Test;

/** The replies in the transcripts are those of Valkey 8.0.1. */
class HyperLogLogCommandsTest {

  @Test
  void pfadd_reportsOnlyChanges_andCreatesAnEmptySketch() {
    Transcript.check("""
        PFADD h => 1
        PFADD h => 0
        PFCOUNT h => 0
        PFADD h a b c => 1
        PFADD h b => 0
        PFCOUNT h => 3
        TYPE h => string
        """);
  }

  @Test
  void unions_includeTheDestination_andSkipMissingKeys() {
    Transcript.check("""
        PFADD h a b c => 1
        PFADD i c d => 1
        PFCOUNT h i none => 4
        PFMERGE i h none => OK
        PFCOUNT i => 4
        PFMERGE empty none => OK
        EXISTS empty => 1
        """);
  }

  @Test
  void otherValues_areRefused() {
    Transcript.check("""
        RPUSH l a => 1
        PFADD l a => WRONGTYPE Operation against a key holding the wrong kind of value
        SET s text => OK
        PFMERGE h s => WRONGTYPE Key is not a valid HyperLogLog string value.
        EXISTS h => 0
        PFADD h a => 1
        APPEND h x => 22
        PFCOUNT h => INVALIDOBJ Corrupted HLL object detected
        """);
  }

  @Test
  void sketchCopiedAsAString_keepsItsCountAndTtl_andBecomesASketchAgain() {
    try (TestClient client = TestClient.isolated()) {
      client.call("PFADD h a b c");
      client.call("SET", "copy", client.call("GET h"), "EXAT", "4000000000");
      Transcript.check(client, """
          PFCOUNT copy => 3
          PFADD copy a => 0
          PFADD copy d => 1
          EXPIRETIME copy => 4000000000
          RENAME copy renamed => OK
          PFCOUNT renamed => 4
          """);
    }
  }
}
