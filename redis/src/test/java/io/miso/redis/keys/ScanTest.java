package io.miso.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import io.miso.redis.Transcript;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scans and flushes of databases and collections that have several pages. */
class ScanTest {

  private final TestClient client = TestClient.isolated();

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void scan_returnsEveryKey_althoughOthersAreDeletedMeanwhile() {
    List<String> keys = fill(client, 300);
    Set<String> seen = new HashSet<>();
    scan(client, "SCAN %s COUNT 7", key -> {
      seen.add(key);
      client.call("DEL", key);
    });
    assertThat(seen).containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void scanWithAPrefix_findsBinaryKeys_andFiltersByType() {
    fill(client, 30);
    client.call("MSET", "p:\u00ff", "v", "p:a", "v", "p:\u00c3\u00a9", "v", "", "v");
    client.call("SADD p:set a");
    assertThat(scan(client, "SCAN %s MATCH p:* COUNT 1"))
        .containsExactlyInAnyOrder("p:\u00ff", "p:a", "p:\u00c3\u00a9", "p:set");
    assertThat(scan(client, "SCAN %s MATCH \"p:\\xc3*\"")).containsExactly("p:\u00c3\u00a9");
    assertThat(scan(client, "SCAN %s TYPE set")).containsExactly("p:set");
  }

  @Test
  void unknownCursor_isAnError() {
    assertThat(client.call("SCAN 12345")).startsWith("ERR invalid cursor");
  }

  @Test
  void longScan_doesNotDisplaceTheCursorOfAnother() {
    ScanCursors cursors = new ScanCursors();
    long slow = cursors.add("slow");
    long first = cursors.add("fast");
    cursors.markUsed(first);
    IntStream.range(0, 2 * ScanCursors.MAX_OPEN)
        .forEach(page -> cursors.markUsed(cursors.add("fast")));
    assertThat(cursors.position(slow)).isEqualTo("slow");
    assertThatThrownBy(() -> cursors.position(first)).isInstanceOf(RedisException.class);
  }

  @Test
  void largeCollections_areScannedInPages_andPoppedWithoutRepeats() {
    List<String> names = IntStream.range(0, 400).mapToObj(i -> "m" + i).toList();
    client.call("SADD s " + String.join(" ", names));
    client.call("HSET h " + String.join(" v ", names) + " v");
    assertThat(client.call("SSCAN s 0")).doesNotStartWith("[0,");
    assertThat(scan(client, "SSCAN s %s")).containsExactlyInAnyOrderElementsOf(names);
    assertThat(scan(client, "HSCAN h %s NOVALUES")).containsExactlyInAnyOrderElementsOf(names);
    List<String> popped = new ArrayList<>(strings(client.reply("SPOP s 350")));
    popped.addAll(strings(client.reply("SMEMBERS s")));
    assertThat(popped).containsExactlyInAnyOrderElementsOf(names);
  }

  @Test
  void keysThatAreOnlyOnDisk_areListedChangedAndFlushed(@TempDir Path directory) {
    List<String> keys;
    try (TestNode node = TestNode.start(TestNode.storage(directory, "async"));
        TestClient writer = node.connect()) {
      keys = fill(writer, DatabaseCommands.MAX_ATOMIC_FLUSH + 1000);
      Transcript.check(writer, """
          SELECT 1 => OK
          RPUSH list 1 2 => 2
          MSET w1 9 w2 8 n 5 => OK
          """);
    }
    try (TestNode node = TestNode.start(TestNode.storage(directory, "async"));
        TestClient reader = node.connect()) {
      assertThat(reader.call("DBSIZE")).isEqualTo(Integer.toString(keys.size()));
      assertThat(reader.call("RANDOMKEY")).isIn(keys);
      assertThat(scan(reader, "SCAN %s COUNT 1000")).hasSameSizeAs(keys).doesNotHaveDuplicates();
      Transcript.check(reader, """
          KEYS key:4321 => [key:4321]
          RENAME key:1 key:2 => OK
          FLUSHDB => OK
          DBSIZE => 0
          GET key:7 => nil
          SELECT 1 => OK
          SORT list BY w* => [2, 1]
          SCAN 0 TYPE list => [0, [list]]
          INCR n => 6
          FLUSHALL => OK
          KEYS * => []
          """);
    }
  }

  @Test
  void cursorsBeyondTheMemoryLimit_expireInTheLargestFunction_oldestFirst() {
    ScanCursors small = new ScanCursors();
    ScanCursors large = new ScanCursors();
    String name = "n".repeat(1000);
    long other = small.add("other");
    long oldest = large.add(name);
    long newest = large.add(name);
    large.markUsed(large.add(name));

    ScanCursors.trim(List.of(small, large), 3000);

    assertThat(small.position(other)).isEqualTo("other");
    assertThat(large.position(newest)).isEqualTo(name);
    assertThatThrownBy(() -> large.position(oldest)).isInstanceOf(RedisException.class);
  }

  private static List<String> fill(TestClient client, int count) {
    List<String> keys = IntStream.range(0, count).mapToObj(i -> "key:" + i).toList();
    Stream<String> pairs = keys.stream().flatMap(key -> Stream.of(key, "v"));
    assertThat(client.call(Stream.concat(Stream.of("MSET"), pairs).toArray(String[]::new)))
        .isEqualTo("OK");
    return keys;
  }

  private static List<String> scan(TestClient client, String command) {
    List<String> found = new ArrayList<>();
    scan(client, command, found::add);
    return found;
  }

  private static void scan(TestClient client, String command, Consumer<String> action) {
    String cursor = "0";
    do {
      Reply.Array page = (Reply.Array) client.reply(command.replace("%s", cursor));
      cursor = TestClient.format(page.elements().get(0));
      assertThat(Long.parseLong(cursor)).isBetween(0L, 1L << 53);
      strings(page.elements().get(1)).forEach(action);
    } while (!cursor.equals("0"));
  }

  private static List<String> strings(Reply array) {
    return ((Reply.Array) array).elements().stream().map(TestClient::format).toList();
  }
}
