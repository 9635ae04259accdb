package io.miso.redis.unsafe;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.UnsafeUse;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnsafeUsesTest {
  private static final String RELEASE =
      "EVAL \"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end\" 1 k token";

  /** The commands that both nodes get, by function. {@code NODE} stands for the name of the node. */
  private static final Map<String, List<String>> SAFE = Map.of(
      "sessions",
          List.of("SET s:NODE v NX EX 60", "GET s:NODE", "DEL s:NODE", "SET s v EX 60", "DEL s"),
      "cache", List.of("GET k", "SET k v NX", "DEL k"),
      "limiter", List.of("SET k 0 NX EX 60", "INCRBY k 1", "DEL k"),
      "windows",
          List.of("SET k 0 NX PX 20", "INCRBY k 1", "PEXPIRE k 0", "SET k 0 NX PX 20", "DEL k"),
      "markers", List.of("SET k v NX EX 61", "PEXPIRE k 0", "SET k v NX EX 61", "PEXPIRE k 0"),
      "carts", List.of("HINCRBY k tea 1", "DEL k"),
      "own-queues", List.of("RPUSH q:NODE job", "LPOP q:NODE", "RPUSH shared job"));

  private static final Map<String, List<String>> UNSAFE = Map.of(
      "locks", List.of("SET k token nx PX 60000", RELEASE),
      "leases", List.of("SET k v NX PX 1000", "PEXPIRE k 0", "SET k v NX PX 1000", "PEXPIRE k 0"),
      "redisson",
          List.of(
              "EVAL \"redis.call('hincrby', 'k', 'NODE', 1)\" 0",
              "EVAL \"redis.call('del', 'k')\" 0"),
      "jobs", List.of("BLPOP k 0.001"),
      "it's", List.of("WATCH \"k\\xff\\n\""),
      "groups", List.of("XGROUP CREATE k g $ MKSTREAM", "XREADGROUP GROUP g NODE STREAMS k >"));

  @Test
  void onlyLocksPopsWatchesAndGroupsOnTheSameKeyAreReported() {
    try (TestNode a = TestNode.start(Map.of("miso.node-name", "a"));
        TestNode b = a.startPeer(Map.of("miso.node-name", "b"))) {
      for (Map<String, List<String>> workloads : List.of(SAFE, UNSAFE)) {
        workloads.forEach(
            (function, commands) -> Stream.of(a, b).forEach(node -> run(node, function, commands)));
      }

      for (TestNode node : List.of(a, b)) {
        try (TestClient client = node.connect()) {
          client.callUntil("PING", pong -> findings(node).keySet().containsAll(UNSAFE.keySet()));
        }
        assertThat(findings(node))
            .isEqualTo(Map.of(
                "locks", "lock k: miso primary locks a",
                "leases", "lock k: miso primary leases a",
                "redisson", "lock k: miso primary redisson a",
                "jobs", "queue k: miso primary jobs a",
                "it's", "compare-and-set k\\xff\\x0a: miso primary 'it'\\''s' a",
                "groups", "consumer group k: miso primary groups a"));
      }
    }
  }

  private static void run(TestNode node, String function, List<String> commands) {
    try (TestClient client = node.connect(function)) {
      commands.forEach(
          command -> client.call(command.replace("NODE", node.node().settings().nodeName())));
      client.call("WAIT 1 100");
    }
  }

  private static Map<String, String> findings(TestNode node) {
    Map<String, String> findings = new TreeMap<>();
    for (UnsafeUse use : node.node()
        .operations()
        .status()
        .toCompletableFuture()
        .join()
        .getRedis()
        .getUnsafeUsesList()) {
      findings.put(
          use.getFunction(), use.getPattern() + " " + use.getKey() + ": " + use.getRemedy());
    }
    return findings;
  }
}
