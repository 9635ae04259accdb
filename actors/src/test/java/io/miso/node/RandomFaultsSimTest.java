package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Operation;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Update;
import io.miso.node.settings.NodeSettings.Storage.Mode;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random operations on three to nine complete nodes under random faults: whatever happened, once the network is whole all nodes are equal, and
 * every acknowledged increment of a node that lived or kept its disk counts exactly once. {@code -Dmiso.seed=N} replays one seed, {@code -Dmiso.cases=N}
 * runs that many in each storage mode.
 */
class RandomFaultsSimTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);
  private static final List<CrdtKey> KEYS = List.of(
      COUNTER,
      new CrdtKey(OBJECT, "grow", CrdtType.GCOUNTER),
      new CrdtKey(OBJECT, "set", CrdtType.OR_SET),
      new CrdtKey(OBJECT, "seen", CrdtType.GSET),
      new CrdtKey(OBJECT, "register", CrdtType.MV_REGISTER),
      new CrdtKey(OBJECT, "flag", CrdtType.EW_FLAG));
  private static final int STEPS = 150;

  /** A run continues until every kind of fault has occurred, but no longer than this. */
  private static final int MAX_STEPS = 10 * STEPS;

  private static final int CASES = Effort.of("miso.cases", 1, 4);
  private static final int FEWEST = 3;
  private static final int MOST = 9;

  static Stream<Arguments> runs() {
    return Stream.of(Mode.values())
        .flatMap(mode -> SeededCases.seeds(CASES).mapToObj(seed -> Arguments.of(mode, seed)));
  }

  @ParameterizedTest(name = "storage {0}: replay with -Dmiso.seed={1} -Dtest=RandomFaultsSimTest")
  @MethodSource("runs")
  void nodesThatCanTalkConverge_andNothingAcknowledgedIsLost(Mode storage, long seed) {
    // Each mode has its own faults and cluster size.
    long run = seed * Mode.values().length + List.of(Mode.values()).indexOf(storage);
    Random random = new Random(run);
    int nodes = FEWEST + (int) (run % (MOST - FEWEST + 1));
    Map<String, String> settings = Map.of(
        "miso.storage.mode",
        storage.name().toLowerCase(Locale.ROOT),
        "miso.storage.directory",
        "simulated",
        "miso.engine.activate-after",
        run % 2 == 0 ? "1" : "1000000",
        "miso.engine.event-loops",
        "2");
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = SimulatedCluster.of(nodes, seed, settings)) {
      ClusterFaults faults = new ClusterFaults(cluster, random, OBJECT.function(), storage);
      List<Counted> counted = new ArrayList<>();
      DroppedHistory history = new DroppedHistory();
      for (int step = 0; step < (faults.missing().isEmpty() ? STEPS : MAX_STEPS); step++) {
        int index = random.nextInt(nodes);
        if (faults.isPaused(index)) {
          index = (index + 1) % nodes;
        }
        SimulatedNode node = cluster.node(index);
        CrdtKey key = KEYS.get(random.nextInt(KEYS.size()));
        Update update = update(key, random);
        CompletableFuture<Outcome> outcome =
            node.operations().update(key, update).toCompletableFuture();
        if (!faults.isFull(index)) {
          assertThat(cluster.await(outcome)).isInstanceOf(Done.class);
        }
        if (outcome.getNow(null) instanceof Done done) {
          history.add(key, done.state());
        }
        if (key.equals(COUNTER)) {
          counted.add(new Counted(update, outcome));
        }
        faults.mayStrike();
        cluster.advance(Duration.ofMillis(random.nextInt(400)));
      }
      faults.putRight();
      for (CrdtKey key : KEYS) {
        Object first = history.without(key, state(cluster, 0, key));
        for (int node = 1; node < nodes; node++) {
          assertThat(history.without(key, state(cluster, node, key)))
              .as("%s on node %s", key.name(), node)
              .isEqualTo(first);
        }
      }
      assertThat(((PNCounter) state(cluster, 0, COUNTER)).value())
          .isBetween(
              counted.stream().mapToLong(Counted::least).sum(),
              counted.stream().mapToLong(Counted::most).sum());
      assertEqualAfterAnAudit(cluster);
      assertThat(log.about("ERROR")).allMatch(line -> line.contains("cannot write to its disk"));
      assertThat(faults.missing()).as("faults that never occurred").isEmpty();
    }
  }

  /** An audit restores the dots that {@link DroppedHistory} excuses. The first round collects them on one node, and the second spreads them. */
  private static void assertEqualAfterAnAudit(SimulatedCluster cluster) {
    for (int round = 0; round < 2; round++) {
      cluster.await(cluster.node(0).operations().verify(OBJECT.function(), Duration.ofSeconds(30)));
    }
    for (CrdtKey key : KEYS) {
      for (int node = 1; node < cluster.nodes().size(); node++) {
        assertThat(state(cluster, node, key))
            .as("%s on node %s after an audit", key.name(), node)
            .isEqualTo(state(cluster, 0, key));
      }
    }
  }

  /** An update of the counter. Where the disk is full it is refused; never answered where the node crashes before. */
  private record Counted(Update update, CompletableFuture<Outcome> outcome) {
    private long amount() {
      return update instanceof Update.CounterAdd add
          ? add.amount()
          : -((Update.CounterSubtract) update).amount();
    }

    /** What is applied and not on disk is there, unless the node crashes before it is. */
    private boolean mayCount() {
      return Operation.UNSAVED.equals(outcome.getNow(null));
    }

    long least() {
      return outcome.getNow(null) instanceof Done
          ? amount()
          : mayCount() ? Math.min(0, amount()) : 0;
    }

    long most() {
      return outcome.getNow(null) instanceof Done
          ? amount()
          : mayCount() ? Math.max(0, amount()) : 0;
    }
  }

  private static Update update(CrdtKey key, Random random) {
    Value value = Value.of(random.nextInt(4));
    return switch (key.type()) {
      case GCOUNTER -> new Update.CounterAdd(1 + random.nextInt(9));
      case PNCOUNTER ->
        random.nextInt(3) > 0
            ? new Update.CounterAdd(1 + random.nextInt(9))
            : new Update.CounterSubtract(1 + random.nextInt(9));
      case GSET -> random.nextInt(10) == 0 ? new Update.Delete() : new Update.SetAdd(value);
      case OR_SET -> random.nextBoolean() ? new Update.SetAdd(value) : new Update.SetRemove(value);
      case MV_REGISTER ->
        random.nextInt(10) == 0 ? new Update.Delete() : new Update.RegisterAssign(value);
      case EW_FLAG -> new Update.FlagAssign(random.nextBoolean());
      default -> throw new IllegalArgumentException("no service writes a " + key.type());
    };
  }

  /** What a deletion left may have been dropped by some nodes and not yet by others: it stands for nothing. */
  private static Crdt<?> state(SimulatedCluster cluster, int node, CrdtKey key) {
    Crdt<?> state = ((Done) cluster.await(cluster.node(node).operations().read(key))).state();
    return state.isLive() ? state : key.type().empty();
  }
}
