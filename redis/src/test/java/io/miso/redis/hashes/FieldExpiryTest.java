package io.miso.redis.hashes;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import io.miso.redis.Transcript;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FieldExpiryTest {

  @Test
  void ttl_isSetUnderItsCondition_read_andRemoved() {
    Transcript.check("""
        HEXPIRE h 100 FIELDS 1 a => [-2]
        HSET h a 1 b 2 => 2
        HEXPIREAT h 4000000000 XX FIELDS 2 a c => [0, -2]
        HEXPIREAT h 4000000000 NX FIELDS 1 a => [1]
        HEXPIREAT h 4000000001 LT FIELDS 2 a b => [0, 1]
        HPEXPIREAT h 4000000000500 GT FIELDS 2 a b => [1, 0]
        HPEXPIRETIME h FIELDS 3 a b c => [4000000000500, 4000000001000, -2]
        HPERSIST h FIELDS 3 a a c => [1, -1, -2]
        HTTL h FIELDS 1 a => [-1]
        TTL h => -1
        HEXPIRE h 0 FIELDS 3 a b a => [2, 2, -2]
        EXISTS h => 0
        """);
  }

  @Test
  void assignment_removesTheTtl_andIncrementsAndCopiesKeepIt() {
    Transcript.check("""
        HSETEX h EXAT 4000000000 FIELDS 4 a 1 b 2 c 3 d 4 => 1
        HSET h a 5 => 0
        HINCRBY h b 1 => 3
        HINCRBYFLOAT h c 0.5 => 3.5
        HSETEX h KEEPTTL FIELDS 2 d 6 e 7 => 1
        RENAME h g => OK
        HEXPIRETIME g FIELDS 5 a b c d e => [-1, 4000000000, 4000000000, 4000000000, -1]
        EVAL "return redis.call('RESTORE', 'r', 0, redis.call('DUMP', 'g'))" 2 g r => OK
        HEXPIRETIME r FIELDS 2 a b => [-1, 4000000000]
        HDEL g b => 1
        HINCRBY g b 1 => 1
        HTTL g FIELDS 1 b => [-1]
        """);
  }

  @Test
  void combinedCommands_checkTheirConditions_andReturnTheOldValues() {
    Transcript.check("""
        HSETEX h XX FIELDS 1 a 1 => 0
        HSETEX h FNX FIELDS 2 a 1 b 2 => 1
        HSETEX h FXX FIELDS 2 a 9 c 9 => 0
        HGETEX h PXAT 4000000000000 FIELDS 1 a => [1]
        HGETEX h FIELDS 1 a => [1]
        HEXPIRETIME h FIELDS 1 a => [4000000000]
        HGETEX h PERSIST FIELDS 1 a => [1]
        HTTL h FIELDS 1 a => [-1]
        HGETEX h EXAT 1 FIELDS 1 a => [1]
        HGETDEL h FIELDS 1 b => [2]
        EXISTS h => 0
        """);
  }

  @Test
  void info_doesNotCountTheKeyAsExpiring() {
    try (TestClient client = TestClient.isolated()) {
      Transcript.check(client, "HSETEX h EX 100 FIELDS 1 a 1 => 1");
      assertThat(client.call("INFO keyspace")).contains("keys=1,expires=0");
    }
  }

  @Test
  void invalidArguments_changeNothing() {
    Transcript.check("""
        HSETEX h EX 1 FIELDS 2 a 1 => ERR numfields should be greater than 0 and match the provided number of fields
        HSETEX h EX 1 KEEPTTL FIELDS 1 a 1 => ERR syntax error
        HSETEX h FNX EX FIELDS 1 a 1 => ERR syntax error
        HSETEX h EX -1 FIELDS 1 a 1 => ERR invalid expire time in 'hsetex' command
        HEXPIRE h 9223372036854775807 FIELDS 1 a => ERR invalid expire time in 'hexpire' command
        HTTL h FIELD 1 a => ERR syntax error
        EXISTS h => 0
        """);
  }

  @Test
  void expiry_hidesTheField_andRaisesEvents_andTheLastOneDeletesTheKey() {
    String function = TestNode.newFunction();
    try (TestClient client = TestNode.shared().connect(function);
        TestClient events = TestNode.shared().connect(function)) {
      Transcript.check(client, "HSET h a 1 b 2 => 2\nCONFIG SET notify-keyspace-events Khg => OK");
      events.call("SUBSCRIBE __keyspace@0__:h");
      Transcript.check(client, "HPEXPIRE h 1 FIELDS 1 a => [1]");
      assertThat(events.next()).endsWith("hexpire]");
      assertThat(events.next()).endsWith("hexpired]");
      Transcript.check(client, "HGETALL h => [b, 2]\nHPEXPIRE h 1 FIELDS 1 b => [1]");
      assertThat(events.next()).endsWith("hexpire]");
      assertThat(events.next()).endsWith("hexpired]");
      assertThat(events.next()).endsWith("del]");
      Transcript.check(client, "DBSIZE => 0\nHINCRBY h b 1 => 1\nHGETALL h => [b, 1]");
      assertThat(client.call("INFO stats")).doesNotContain("expired_fields:0");
    }
  }
}
