package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.Effort;
import io.miso.node.SeededCases;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.DiskStore;
import io.miso.node.storage.StoredPageKeys;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One of three nodes loses a random page of a collection. It keeps serving other keys, and all nodes end with all elements. */
final class LostPageSimTest {
  private static final int CASES = Effort.of("miso.cases", 1, 20);
  private static final int ELEMENTS = 60;
  private static final String TEXT = "x".repeat(20_000);

  /** @param reads together they use every tree */
  private record Type(String write, String size, List<String> reads) {}

  private static final List<Type> TYPES = List.of(
      new Type("HSET c f%d %s", "HLEN c", List.of("HGETALL c", "HSCAN c 0 COUNT 999")),
      new Type(
          "HSETEX c EX 9999 FIELDS 1 f%d %s",
          "HLEN c", List.of("HGETALL c", "HSCAN c 0 COUNT 999")),
      new Type("SADD c %d%s", "SCARD c", List.of("SMEMBERS c", "SSCAN c 0 COUNT 999")),
      new Type("ZADD c 1 %d%s", "ZCARD c", List.of("ZRANGE c 0 -1", "ZSCAN c 0 COUNT 999")),
      new Type("RPUSH c %d%s", "LLEN c", List.of("LRANGE c 0 -1")),
      new Type("XADD c * %d %s", "XLEN c", List.of("XRANGE c - +")));

  static LongStream seeds() {
    return SeededCases.seeds(CASES);
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void collectionIsRepaired_andNoElementIsLost(long seed) throws IOException {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    Type type = TYPES.get(random.nextInt(TYPES.size()));
    boolean hasFailover = random.nextBoolean();
    Map<String, ?> settings = hasFailover ? Map.of() : Map.of("miso.failover.functions", List.of());
    try (FailoverCluster nodes = new FailoverCluster(seed, index -> settings)) {
      settle(nodes, hasFailover);
      for (int i = 0; i < ELEMENTS; i++) {
        retry(nodes, 0, type.write.formatted(i, TEXT));
      }
      settle(nodes, hasFailover);
      losePage(nodes, random);
      settle(nodes, hasFailover);
      if (hasFailover) {
        nodes.cluster.await(nodes.setPrimary(0, "node-0", false));
      }

      List<Runnable> steps = new ArrayList<>();
      steps.add(() -> retry(nodes, 1, type.write.formatted(ELEMENTS, TEXT)));
      steps.add(() -> retry(nodes, 0, type.write.formatted(ELEMENTS + 1, TEXT)));
      type.reads.forEach(read -> steps.add(() -> retry(nodes, 0, read)));
      while (!steps.isEmpty()) {
        steps.remove(random.nextInt(steps.size())).run();
        assertThat(retry(nodes, 0, "INCR other")).startsWith(":");
      }
      nodes.pass(Duration.ofSeconds(30));

      for (int node = 0; node < FailoverCluster.NODES; node++) {
        assertThat(retry(nodes, node, type.size))
            .as("on node %d", node)
            .isEqualTo(":" + (ELEMENTS + 2));
        assertThat(nodes.stored(node).equals(nodes.stored(1)))
            .as("the copy of node %d", node)
            .isTrue();
      }
    }
  }

  private static void settle(FailoverCluster nodes, boolean hasFailover) {
    nodes.pass(Duration.ofSeconds(3));
    if (hasFailover) {
      nodes.awaitCopies(2);
    }
  }

  private static void losePage(FailoverCluster nodes, Random random) throws IOException {
    CrdtKey key = nodes.stored(0).keySet().stream()
        .filter(each -> each.name().equals("c"))
        .findAny()
        .orElseThrow();
    nodes.stop(0);
    KeyValueStore store = DiskStore.open(nodes.cluster.disk(0).mount());
    List<byte[]> pages = random.nextBoolean()
        ? StoredPageKeys.ofDots(store, key)
        : StoredPageKeys.ofIndexes(store, key);
    store.write(new Batch().delete(pages.get(random.nextInt(pages.size()))));
    nodes.start(0);
  }

  /** Repeats a command while the node asks for that, or closes the connection in the middle of a reply. */
  private static String retry(FailoverCluster nodes, int node, String command) {
    for (int seconds = 0; seconds < 60; seconds++) {
      String reply = nodes.call(node, command);
      if (!reply.isEmpty() && !reply.startsWith("-TRYAGAIN") && !reply.startsWith("-LOADING")) {
        assertThat(reply).doesNotStartWith("-");
        return reply;
      }
      nodes.pass(Duration.ofSeconds(1));
    }
    throw new AssertionError("node " + node + " keeps refusing: " + nodes.call(node, command));
  }
}
