package io.miso.redis.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.Seeds;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import io.miso.redis.Transcript;
import io.miso.redis.resp.Reply;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks random {@link Conflict}s on two nodes. Each node makes its writes while the other is stopped. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MergeTableTest {

  @Test
  void concurrentCommands_mergeAsTheManualSays_andNothingOutlivesTheKey(@TempDir Path directory) {
    Map<String, Object> one = TestNode.storage(directory.resolve("one"), "async");
    Map<String, Object> other = TestNode.storage(directory.resolve("other"), "async");
    try (TestNode first = TestNode.start(one)) {
      try (TestNode second = first.startPeer(other)) {
        onBoth(
            first,
            second,
            clients -> forAll(each -> run(clients.get(each.creator()), each, each.setUp())));
      }
      write(first, 0);
    }
    try (TestNode second = TestNode.start(other)) {
      write(second, 1);
      try (TestNode first = second.startPeer(one)) {
        onBoth(first, second, clients -> {
          forAll(each -> clients.forEach(client -> check(client, each)));
          forAll(each -> run(clients.get(each.creator()), each, List.of("PEXPIRE $key 1")));
          clients.forEach(client -> client.callUntil("KEYS *", "[]"::equals));
        });
      }
    }
  }

  private static void check(TestClient client, Conflict conflict) {
    Kind winner =
        Arrays.stream(Kind.values()).filter(conflict::leaves).findFirst().orElse(null);
    long expiry = -2;
    if (winner != null) {
      assertThat(winner.read(client, conflict.key()))
          .as("content after %s", conflict)
          .isEqualTo(winner.format(conflict.mergedContent(winner)));
      expiry = conflict.mergedExpiry(winner);
    }
    assertThat(client.reply("EXPIRETIME", conflict.key()))
        .as("expiry time after %s", conflict)
        .isEqualTo(Reply.of(expiry == Write.NO_TTL ? -1 : expiry));
  }

  private static void write(TestNode node, int index) {
    try (TestClient client = node.connect()) {
      forAll(each -> run(client, each, each.writes().get(index).commands()));
    }
  }

  private static void run(TestClient client, Conflict conflict, List<String> commands) {
    commands.forEach(command -> client.send(command.replace("$key", conflict.key())));
    for (String command : commands) {
      assertThat(client.read())
          .as("%s in %s", command, conflict)
          .isNotInstanceOf(Reply.Failure.class);
    }
  }

  /** Runs an action with a client of each node. The nodes have each other's writes before and after it. */
  private static void onBoth(TestNode first, TestNode second, Consumer<List<TestClient>> action) {
    try (TestClient here = first.connect();
        TestClient there = second.connect()) {
      Transcript.check(here, "WAIT 1 0 => 1");
      Transcript.check(there, "WAIT 1 0 => 1");
      first.sync();
      second.sync();
      action.accept(List.of(here, there));
      first.sync();
      second.sync();
    }
  }

  /** Visits the same conflicts in every call. */
  private static void forAll(Consumer<Conflict> action) {
    Seeds.forAll(250, random -> action.accept(Conflict.random(random)));
  }
}
