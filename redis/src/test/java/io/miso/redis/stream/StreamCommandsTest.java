package io.miso.redis.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.Transcript;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamCommandsTest {
  private static final String TOO_LOW =
      "ERR The ID specified in XADD is equal or smaller than the target stream top item";

  @Test
  void ids_ascendAndAreUnsigned() {
    Transcript.check("""
        XADD s NOMKSTREAM 1 f v => nil
        XADD s 0-0 f v => ERR The ID specified in XADD must be greater than 0-0
        XADD s 0-* f v => 0-1
        XADD s 5-* f v => 5-0
        XADD s 5-* f v => 5-1
        XADD s 5-1 f v => %1$s
        XADD s 4-* f v => %1$s
        XADD s 6 f v g => ERR wrong number of arguments for 'xadd' command
        XADD s %2$s-18446744073709551616 f v => ERR Invalid stream ID specified as stream command argument
        XADD s %2$s-18446744073709551614 f v => %2$s-18446744073709551614
        XADD s * f v => %2$s-%2$s
        XADD s * f v => ERR The stream has exhausted the last possible ID, unable to add more items
        XLEN s => 5
        """.formatted(TOO_LOW, "18446744073709551615"));
  }

  @Test
  void importOption_repeatsTheLastId_andClaimsADeletedEntry() {
    Transcript.check("""
        XADD s IMPORT 5-1 f a => 5-1
        XADD s IMPORT 5-1 f a => 5-1
        XADD s IMPORT 5-0 f a => %s
        XGROUP CREATE s g 0 => OK
        XREADGROUP GROUP g c COUNT 1 NOACK STREAMS s > => [[s, [[5-1, [f, a]]]]]
        XINFO POSITION s g => 5-0
        XREADGROUP GROUP g c NOACK STREAMS s > => [[s, [[5-1, [f, a]]]]]
        XINFO POSITION s g => 5-1
        XCLAIM s g c 0 1-1 FORCE JUSTID => []
        XCLAIM s g c 0 2-1 FORCE JUSTID IMPORT => []
        XPENDING s g => [1, 2-1, 2-1, [[c, 1]]]
        """.formatted(TOO_LOW));
  }

  @Test
  void lateEntries_areSetAndListed_andSurviveARename() {
    Transcript.check("""
        XADD s 1 f a => 1-0
        XADD s 2 f b => 2-0
        XADD s 3 f c => 3-0
        XADD s 4 f d => 4-0
        XGROUP CREATE s g 3 => OK
        XINFO UNREAD s g => []
        XGROUP SETUNREAD s g 2 0 2 0 1 0 1 0 => ERR the ranges must ascend and must not overlap
        XGROUP SETUNREAD s g 2 0 1 0 => ERR the ranges must ascend and must not overlap
        XGROUP SETUNREAD s g 1 -1 1 0 => ERR an index must be 0 or a positive integer
        XGROUP SETUNREAD s g 2 0 2 0 3 => ERR unknown subcommand or wrong number of arguments for 'SETUNREAD'. Try XGROUP HELP.
        XGROUP SETUNREAD s g%s => ERR too many ranges: the limit is 300
        XGROUP SETUNREAD s g 2 0 2 0 => OK
        RENAME s t => OK
        XINFO UNREAD t g => [[2-0, 0, 2-0, 0]]
        XREADGROUP GROUP g c STREAMS t > => [[t, [[2-0, [f, b]], [4-0, [f, d]]]]]
        XINFO UNREAD t g => []
        """.formatted(" 1 0 1 0".repeat(UnreadRuns.MAX_RUNS + 1)));
  }

  @Test
  void rangesAndReads_selectEntriesById() {
    Transcript.check("""
        XADD s 1-1 a 1 => 1-1
        XADD s 1-2 b 2 b 3 => 1-2
        XADD s 2 c 4 => 2-0
        XRANGE s 1 1 => [[1-1, [a, 1]], [1-2, [b, 2, b, 3]]]
        XRANGE s (1-2 + => [[2-0, [c, 4]]]
        XRANGE s 2 1 => []
        XRANGE s - (0-0 => ERR invalid end ID for the interval
        XREVRANGE s + - COUNT 1 => [[2-0, [c, 4]]]
        XREAD COUNT 1 STREAMS missing s 0 0 => [[s, [[1-1, [a, 1]]]]]
        XREAD STREAMS s + => [[s, [[2-0, [c, 4]]]]]
        XREAD STREAMS s $ => nil
        XGROUP CREATE empty g 0 MKSTREAM => OK
        XREAD STREAMS empty + => nil
        XREAD BLOCK 1 STREAMS empty + => nil
        XREAD STREAMS empty missing s + + + => [[s, [[2-0, [c, 4]]]]]
        """);
  }

  @Test
  void emptiedStream_existsAndKeepsItsLastId() {
    Transcript.check("""
        XADD s 1 f v => 1-0
        XADD s 2 f v => 2-0
        XADD s MINID 2 3 f v => 3-0
        XDEL s 3 3 9 => 1
        XSETID s 2 => ERR The ID specified in XSETID is smaller than current max_deleted_entry_id
        XTRIM s MAXLEN 0 => 1
        XADD s 3 f v => %s
        XSETID s 7 ENTRIESADDED 9 => OK
        XINFO STREAM s => [length, 0, radix-tree-keys, 0, radix-tree-nodes, 0, last-generated-id, 7-0, \
        max-deleted-entry-id, 3-0, entries-added, 9, recorded-first-entry-id, 0-0, groups, 0, first-entry, nil, last-entry, nil]
        """.formatted(TOO_LOW));
  }

  @Test
  void approximateTrimming_removesWholeBlocks() {
    try (TestClient client = TestClient.isolated()) {
      for (int i = 0; i < 250; i++) {
        client.call("XADD s * f v");
      }
      Transcript.check(client, """
          XTRIM s MAXLEN ~ 160 => 0
          XTRIM s MAXLEN 220 => 30
          XTRIM s MAXLEN ~ 10 LIMIT 169 => 70
          XTRIM s MAXLEN 10 LIMIT 5 => ERR syntax error, LIMIT cannot be used without the special ~ option
          XTRIM s MAXLEN ~ 0 => 150
          """);
    }
  }

  @Test
  void group_deliversEachEntryOnce_andKeepsItPendingUntilItIsAcknowledged() {
    Transcript.check("""
        XGROUP CREATE s g $ MKSTREAM => OK
        XGROUP CREATE s g $ => BUSYGROUP Consumer Group name already exists
        XADD s 1 f v => 1-0
        XADD s 2 f v => 2-0
        XADD s 3 f v => 3-0
        XREADGROUP GROUP g a COUNT 1 STREAMS s > => [[s, [[1-0, [f, v]]]]]
        XREADGROUP GROUP g b COUNT 1 STREAMS s > => [[s, [[2-0, [f, v]]]]]
        XINFO GROUPS s => [[name, g, consumers, 2, pending, 2, last-delivered-id, 2-0, entries-read, 2, lag, 1]]
        XREADGROUP GROUP g b NOACK STREAMS s > => [[s, [[3-0, [f, v]]]]]
        XPENDING s g => [2, 1-0, 2-0, [[a, 1], [b, 1]]]
        XDEL s 1 => 1
        XREADGROUP GROUP g a STREAMS s 0 => [[s, [[1-0, nil]]]]
        XACK s g 1 1 3 => 1
        XGROUP DELCONSUMER s g b => 1
        XPENDING s g => [0, nil, nil, nil]
        XGROUP SETID s g 2 => OK
        XREADGROUP GROUP g a STREAMS s > => [[s, [[3-0, [f, v]]]]]
        XGROUP DESTROY s g => 1
        XPENDING s g => NOGROUP No such key 's' or consumer group 'g'
        """);
  }

  @Test
  void claims_transferIdleEntries_andDropDeletedOnes() {
    Transcript.check("""
        XADD s 1 f v => 1-0
        XADD s 2 f v => 2-0
        XADD s 3 f v => 3-0
        XGROUP CREATE s g $ => OK
        XCLAIM s g a 0 1 => []
        XCLAIM s g a 0 1 2 3 4 FORCE JUSTID TIME 1 => [1-0, 2-0, 3-0]
        XCLAIM s g b 600000 3 3 => [[3-0, [f, v]]]
        XDEL s 1 => 1
        XAUTOCLAIM s g c 600000 - COUNT 2 JUSTID => [3-0, [2-0], [1-0]]
        XAUTOCLAIM s g c 600000 3-0 => [0-0, [], []]
        XPENDING s g => [2, 2-0, 3-0, [[b, 1], [c, 1]]]
        XPENDING s g IDLE 600000 - + 9 => []
        XCLAIM s g a 0 1 SOON => ERR Unrecognized XCLAIM option 'SOON'
        """);
  }

  @Test
  void renamedStream_keepsItsCountersAndGroups() {
    try (TestClient client = TestClient.isolated()) {
      List.of("XADD s 1 f v", "XADD s 2 f v", "XADD s 3 f v", "XDEL s 3", "XGROUP CREATE s g 0")
          .forEach(client::call);
      client.call("XREADGROUP GROUP g a COUNT 1 STREAMS s >");
      String before = client.call("XINFO STREAM s FULL");

      assertThat(client.call("RENAME s t")).isEqualTo("OK");
      assertThat(client.call("XINFO STREAM t FULL")).isEqualTo(before).contains("pel-count, 1");
    }
  }

  @Test
  void manyEntriesWithTheLongestNames_becomePendingInOneRead() {
    String name = "n".repeat(ConsumerGroup.MAX_NAME_BYTES);
    try (TestClient client = TestClient.isolated()) {
      for (int i = 0; i < 50; i++) {
        client.call("XADD s * f v");
      }
      client.call("XGROUP", "CREATE", "s", name, "0");
      client.call("XREADGROUP", "GROUP", name, name, "STREAMS", "s", ">");

      assertThat(client.call("XPENDING", "s", name)).startsWith("[50, ");
      assertThat(client.call("XGROUP", "CREATE", "s", name + "n", "0")).contains("too long");
      assertThat(client.call("XGROUP", "CREATECONSUMER", "s", name, name + "n"))
          .contains("too long");
    }
  }
}
