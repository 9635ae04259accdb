package io.miso.redis.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends random commands to three nodes that stop and start at random. Nodes that run at different times are partitioned from each other. */
@Tag("system")
class ConvergenceIT {

  private static final int NODES = 3;
  private static final int ROUNDS = 10;
  private static final int COMMANDS_PER_ROUND = 300;

  private record Running(TestNode node, TestClient client) {}

  private final Map<Integer, Running> running = new TreeMap<>();

  @TempDir
  private Path directory;

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("miso.cases", 3));
  }

  @AfterEach
  void stopAll() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void afterPartitionsAndRestarts_allNodesHaveTheSameData_andEveryIncrement(int seed) {
    Random random = new Random(seed);
    RandomCommands commands = new RandomCommands(random);
    for (int round = 0; round < ROUNDS; round++) {
      runOnly(1 + random.nextInt((1 << NODES) - 1));
      List<Running> nodes = List.copyOf(running.values());
      for (int step = 0; step < COMMANDS_PER_ROUND; step++) {
        TestClient client = nodes.get(random.nextInt(nodes.size())).client();
        String command = commands.next();
        assertThat(client.call(command)).as(command).doesNotContain("internal error");
        assertThat(client.call("INCR total")).containsOnlyDigits();
      }
    }

    runOnly((1 << NODES) - 1);
    for (Running each : running.values()) {
      each.client().call("SADD written " + each.node().node().nodeId());
      assertThat(each.client().call("WAIT " + (NODES - 1) + " 25000"))
          .isEqualTo(Integer.toString(NODES - 1));
    }

    List<Map<String, String>> contents = new ArrayList<>();
    for (Running each : running.values()) {
      assertThat(each.client().call("GET total"))
          .isEqualTo(Integer.toString(ROUNDS * COMMANDS_PER_ROUND));
      contents.add(Contents.of(each.client()));
    }
    assertThat(contents).containsOnly(contents.get(0));
  }

  /** Stops and starts nodes, so that those in a bit mask run. */
  private void runOnly(int mask) {
    for (int index : List.copyOf(running.keySet())) {
      if ((mask & (1 << index)) == 0) {
        stop(index);
      }
    }
    for (int index = 0; index < NODES; index++) {
      if ((mask & (1 << index)) != 0 && !running.containsKey(index)) {
        start(index);
      }
    }
  }

  private void start(int index) {
    Map<String, Object> settings =
        new HashMap<>(TestNode.storage(directory.resolve("node-" + index), "async"));
    settings.put(
        "miso.discovery.seeds",
        running.values().stream()
            .map(each -> "127.0.0.1:" + each.node().node().peerPort())
            .toList());
    TestNode node = TestNode.start(settings);
    running.put(index, new Running(node, node.connect()));
  }

  private void stop(int index) {
    Running stopped = running.remove(index);
    stopped.client().close();
    stopped.node().close();
  }
}
