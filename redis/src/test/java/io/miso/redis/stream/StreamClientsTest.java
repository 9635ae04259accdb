package io.miso.redis.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import io.miso.redis.Transcript;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams with several clients, nodes and restarts. */
class StreamClientsTest {
  private final String function = TestNode.newFunction();

  @Test
  void blockedConsumers_getOneEntryEach_andAnErrorOnceTheGroupIsGone() {
    TestNode node = TestNode.shared();
    try (TestClient writer = node.connect(function);
        TestClient first = node.connect(function);
        TestClient second = node.connect(function)) {
      writer.call("XGROUP CREATE s g $ MKSTREAM");
      first.send("XREADGROUP GROUP g first BLOCK 0 STREAMS s >");
      awaitReply(writer, "XINFO CONSUMERS s g", "first");
      second.send("XREADGROUP GROUP g second BLOCK 0 STREAMS s >");
      awaitReply(writer, "XINFO CONSUMERS s g", "second");

      writer.call("XADD s 1 f v");
      assertThat(first.next()).isEqualTo("[[s, [[1-0, [f, v]]]]]");
      writer.call("XGROUP DESTROY s g");
      assertThat(second.next()).startsWith("NOGROUP");
    }
  }

  @Test
  void groupOnTwoNodes_sharesItsEntriesAndAcknowledgements_andSurvivesARestart(
      @TempDir Path directory) {
    Map<String, Object> storage = TestNode.storage(directory, "sync");
    try (TestNode node = TestNode.start(storage);
        TestNode peer = node.startPeer(Map.of());
        TestClient here = node.connect(function);
        TestClient there = peer.connect(function)) {
      here.call("XGROUP CREATE s g $ MKSTREAM");
      awaitReply(there, "XINFO GROUPS s", "name, g");
      there.send("XREADGROUP GROUP g remote BLOCK 0 STREAMS s >");
      awaitReply(here, "XINFO CONSUMERS s g", "remote");

      String id = here.call("XADD s 1-* f v");
      assertThat(id).startsWith("1-").isNotEqualTo("1-0");
      assertThat(there.next()).contains(id);
      awaitReply(here, "XPENDING s g", id);
      assertThat(here.call("XACK s g " + id)).isEqualTo("1");
      awaitReply(there, "XPENDING s g", "[0, ");
      here.call("XADD s 2 f v");
      here.call("XADD s 3 f v");
      here.call("XREADGROUP GROUP g local COUNT 1 STREAMS s >");
    }
    try (TestNode node = TestNode.start(storage);
        TestClient client = node.connect(function)) {
      Transcript.check(client, """
          XINFO GROUPS s => [[name, g, consumers, 2, pending, 1, last-delivered-id, 2-0, entries-read, 2, lag, 1]]
          XREADGROUP GROUP g local STREAMS s s 0 > => [[s, [[2-0, [f, v]]]], [s, [[3-0, [f, v]]]]]
          """);
    }
  }

  @Test
  void streamThatIsCappedAtTheElementLimit_acceptsEntries() {
    try (TestNode node = TestNode.start(Map.of("miso.limits.elements-per-crdt", 1000));
        TestClient client = node.connect(function)) {
      Transcript.check(client, """
          EVAL "for i = 1, 1000 do redis.call('xadd', 's', i, 'f', 'v') end" 0 => nil
          XADD s MAXLEN 1000 1001 f v => 1001-0
          XADD s MAXLEN ~ 1000 1002 f v => 1002-0
          XADD s MINID 4 1003 f v => 1003-0
          XRANGE s - + COUNT 1 => [[4-0, [f, v]]]
          """);
      assertThat(client.call("XADD s 1004 f v")).contains("element limit reached");
    }
  }

  private static void awaitReply(TestClient client, String command, String part) {
    client.callUntil(command, reply -> reply.contains(part));
  }
}
