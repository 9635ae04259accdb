package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.node.SeededCases;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedNetwork;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks both guarantees of triggers while shops sell and hubs write. {@code -Dmiso.seed} replays the seed in a test's name. */
final class TriggerFaultsSimTest {
  private static final int SHOPS = 2;
  private static final int COUNTERS = 6;
  private static final int CAP = 5;

  static LongStream seeds() {
    return SeededCases.seeds(Integer.getInteger("miso.cases", 1));
  }

  static LongStream moreSeeds() {
    return SeededCases.seeds(30);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void rollingRestarts_repeatNothing(long seed) {
    try (Run run = new Run(seed)) {
      for (int restart = 0; restart < 2 * run.hubs; restart++) {
        run.write(4);
        run.chain.stop(restart % run.hubs);
        run.write(run.random.nextInt(4));
        run.chain.start(restart % run.hubs);
        run.chain.cluster.await(run.chain.cluster.node(restart % run.hubs).firstRound());
      }
      run.checkGuarantees();
      run.chain.assertNoRepeats();
      assertThat(run.chain.figures().getTrimmed()).isEqualTo(run.missed());
    }
  }

  /**
   * In the first further seed, two delivering hubs meet while one has a request in flight. In the
   * second, an offline shop restarts and deletes a log that a hub has consumed.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  @ValueSource(longs = {1777929032L, 66718072L})
  void crashesAndPartitions_loseNothing(long seed) {
    try (Run run = new Run(seed)) {
      for (int fault = 0; fault < 25; fault++) {
        run.write(3);
        run.fault();
      }
      run.checkGuarantees();
    }
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("moreSeeds")
  void bothHold_forMoreSeeds(long seed) {
    rollingRestarts_repeatNothing(seed);
    crashesAndPartitions_loseNothing(seed);
  }

  private static final class Run implements AutoCloseable {
    private final SplittableRandom random;
    private final int hubs;
    private final boolean consumes;
    private final Chain chain;

    Run(long seed) {
      random = new SplittableRandom(seed);
      hubs = 2 + random.nextInt(2);
      consumes = seed % 2 == 0;
      chain = new Chain(
          seed, hubs, SHOPS, Map.of("miso.storage.mode", random.nextBoolean() ? "sync" : "async"));
      chain.receiver.delayMs = random.nextLong(1, 300);
      chain.add(Chain.spec().setBatch(4 + random.nextInt(20)).setConsume(consumes));
    }

    void write(int rounds) {
      for (int round = 0; round < rounds; round++) {
        int shop = hubs + random.nextInt(SHOPS);
        if (!chain.down.contains(shop)) {
          chain.append(shop, "sales-" + shop, 1 + random.nextInt(20));
          chain.append(shop, "capped", 1 + random.nextInt(2 * CAP), CAP);
          endLogs(shop);
        }
        int node = random.nextInt(hubs + SHOPS);
        if (!chain.down.contains(node)) {
          change(node, "count-" + random.nextInt(COUNTERS));
        }
        chain.pass(random.nextInt(random.nextInt(8) == 0 ? 12_000 : 500));
      }
    }

    /** One shop's sales have a TTL, and each shop has a log that it deletes now and then. */
    private void endLogs(int shop) {
      if (shop > hubs) {
        chain.expire(shop, "sales-" + shop, 3_600_000);
      }
      chain.append(shop, "deleted-" + shop, 1 + random.nextInt(CAP));
      if (random.nextBoolean()) {
        chain.delete(shop, "deleted-" + shop);
      }
    }

    private void change(int node, String key) {
      switch (random.nextInt(5)) {
        case 0 -> chain.delete(node, key);
        case 1 ->
          chain.write(
              node, key, CrdtType.PNCOUNTER, new Update.Expire(1 + random.nextInt(8_000), true));
        default -> chain.count(node, key);
      }
    }

    void fault() {
      int node = random.nextInt(hubs + SHOPS);
      SimulatedNetwork network = chain.cluster.network();
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> {
          if (chain.down.contains(node)) {
            chain.start(node);
          } else {
            chain.crash(node);
          }
        }
        case 3 -> network.isolate(chain.cluster.node(node));
        case 4 -> network.partition(chain.cluster.node(0), chain.cluster.node(1));
        case 5 -> chain.receiver.status = event -> 503;
        default -> repair();
      }
    }

    private void repair() {
      chain.cluster.network().heal();
      chain.receiver.status = event -> 200;
      List.copyOf(chain.down).forEach(chain::start);
    }

    void checkGuarantees() {
      repair();
      for (int shop = hubs; shop < hubs + SHOPS; shop++) {
        chain.awaitEntries("sales-" + shop);
      }
      chain.pass(15_000);
      chain.await("each missed entry is counted", () -> chain.figures().getTrimmed() >= missed());
      IntStream.range(0, COUNTERS)
          .forEach(key -> chain.await(
              "the latest state of count-" + key + " arrives", () -> hasLatest("count-" + key)));
      if (consumes) {
        chain.await("the shop's log is empty", () -> chain.length(hubs, "sales-" + hubs) == 0);
      }
      chain.await(
          "no hub keeps a tombstone",
          () -> IntStream.range(0, hubs)
              .allMatch(hub -> chain.cluster.disk(hub).states().entrySet().stream()
                  .allMatch(each -> !each.getKey().object().equals(Chain.TILL)
                      || each.getValue().isLive()
                      || each.getValue().expires())));
      chain.await("nothing is pending", () -> chain.figures().getLagMs() == 0);
    }

    private boolean hasLatest(String key) {
      String last = chain.receiver.values(key).stream().reduce("", (earlier, later) -> later);
      return last.equals(chain
          .read(chain.deliverer(), key)
          .map(state -> Long.toString(((PNCounter) state).value()))
          .orElse(""));
    }

    int missed() {
      return Stream.of("capped", "deleted-" + hubs, "deleted-" + (hubs + 1))
          .mapToInt(key ->
              chain.appended(key).size() - chain.receiver.firstValues(key).size())
          .sum();
    }

    @Override
    public void close() {
      chain.close();
    }
  }
}
