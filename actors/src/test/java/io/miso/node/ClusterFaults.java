package io.miso.node;

import io.miso.node.settings.NodeSettings.Storage.Mode;
import io.miso.node.simulation.FrameFaults;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNetwork;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Has things go wrong in a simulated cluster, and counts them. */
final class ClusterFaults {
  /** What goes wrong. */
  enum Kind {
    CUT,
    ONE_WAY_CUT,
    ISOLATION,
    STREAM_BREAK,
    SILENT_BREAK,
    BREAK_BY_FRAME,
    LOSS,
    DUPLICATION,
    REORDERING,
    DELAY,
    SLOW_LINK,
    CRASH,
    CRASH_WITH_DISK,
    FULL_DISK,
    PAUSE,
    CLOCK_JUMP,
    UNREGISTRATION
  }

  /** Longer than any silence that is taken for a break, redials and rounds of repair over two hops. */
  private static final Duration UNTIL_ALL_IS_TOLD = Duration.ofSeconds(60);

  /** Longer than a change waits for its commit, or a commit that failed for the next. */
  private static final Duration UNTIL_ALL_IS_SAVED = Duration.ofMillis(1_100);

  private static final String POD = "pod";
  private static final double FAULT_PROBABILITY = 0.45;

  private final SimulatedCluster cluster;
  private final Random random;
  private final String function;
  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
  private final Set<Integer> paused = new HashSet<>();
  private final Mode storage;

  /** @param storage the mode that the nodes run in */
  ClusterFaults(SimulatedCluster cluster, Random random, String function, Mode storage) {
    this.cluster = cluster;
    this.random = random;
    this.function = function;
    this.storage = storage;
  }

  boolean isPaused(int node) {
    return paused.contains(node);
  }

  /** Whether nothing can be written to the disk that a node has. */
  boolean isFull(int node) {
    return storage != Mode.NONE && cluster.disk(node).isFull();
  }

  /** Whatever was bad is good again. */
  void putRight() {
    network().restore();
    resumeAll();
    makeRoom();
    cluster.advance(UNTIL_ALL_IS_TOLD);
  }

  /** How often each kind occurred. */
  Map<Kind, Long> counts() {
    Map<Kind, Long> all = new EnumMap<>(counts);
    all.put(Kind.BREAK_BY_FRAME, network().frames().count(FrameFaults.Kind.BREAK));
    all.put(Kind.LOSS, network().frames().count(FrameFaults.Kind.LOSS));
    all.put(Kind.DUPLICATION, network().frames().count(FrameFaults.Kind.DUPLICATION));
    all.put(Kind.REORDERING, network().frames().count(FrameFaults.Kind.REORDERING));
    return all;
  }

  /** Returns the kinds that are possible in this storage mode and have not occurred. */
  List<Kind> missing() {
    Map<Kind, Long> occurred = counts();
    return Stream.of(Kind.values())
        .filter(kind ->
            storage != Mode.NONE || (kind != Kind.CRASH_WITH_DISK && kind != Kind.FULL_DISK))
        .filter(kind -> occurred.getOrDefault(kind, 0L) == 0)
        .toList();
  }

  /** May inject a fault, or repair some. The kinds that have not occurred come first. */
  void mayStrike() {
    if (random.nextDouble() < FAULT_PROBABILITY) {
      List<Kind> kinds = missing().isEmpty() ? List.of(Kind.values()) : missing();
      strike(kinds.get(random.nextInt(kinds.size())));
      return;
    }
    switch (random.nextInt(22)) {
      case 0, 1, 2 -> network().heal();
      case 3, 4 -> network().frames().clear();
      case 5, 6 -> network().restore();
      case 7, 8 -> resumeAll();
      case 9, 10 -> makeRoom();
      case 11 -> cluster.advance(upTo(15_000));
      default -> {
        // The faults continue.
      }
    }
  }

  private void strike(Kind kind) {
    int index = random.nextInt(cluster.nodes().size());
    SimulatedNode one = cluster.node(index);
    List<SimulatedNode> others =
        cluster.nodes().stream().filter(node -> node != one).toList();
    SimulatedNode other = others.get(random.nextInt(others.size()));
    switch (kind) {
      case CUT -> struck(kind, () -> network().cut(one, other));
      case ONE_WAY_CUT -> struck(kind, () -> network().cutOneWay(one, other));
      case ISOLATION -> struck(kind, () -> network().isolate(one));
      case STREAM_BREAK -> struck(kind, () -> network().breakStreams(one, other));
      case SILENT_BREAK -> breakSilently(one, other);
      case BREAK_BY_FRAME -> befall(FrameFaults.Kind.BREAK, 0.02);
      case LOSS -> befall(FrameFaults.Kind.LOSS, 0.1);
      case DUPLICATION -> befall(FrameFaults.Kind.DUPLICATION, 0.2);
      case REORDERING -> befall(FrameFaults.Kind.REORDERING, 0.3);
      case DELAY -> struck(kind, () -> network().delay(one, other, upTo(700)));
      case SLOW_LINK ->
        struck(kind, () -> network().slow(one, other, 500L + random.nextInt(5_000)));
      case CRASH -> crash(index);
      case CRASH_WITH_DISK -> crashWithDisk(index);
      case FULL_DISK -> fill(index);
      case PAUSE -> pause(index);
      case CLOCK_JUMP ->
        struck(kind, () -> cluster.jumpClock(index, upTo(7_200_000).minusHours(1)));
      case UNREGISTRATION -> unregister(index);
    }
  }

  private SimulatedNetwork network() {
    return cluster.network();
  }

  private Duration upTo(int ms) {
    return Duration.ofMillis(random.nextInt(ms));
  }

  private void struck(Kind kind, Runnable fault) {
    counts.merge(kind, 1L, Long::sum);
    fault.run();
  }

  private void befall(FrameFaults.Kind kind, double probability) {
    network().frames().set(kind, probability);
  }

  private void breakSilently(SimulatedNode one, SimulatedNode other) {
    if (network().breakSilently(one, other)) {
      counts.merge(Kind.SILENT_BREAK, 1L, Long::sum);
    }
  }

  private void pause(int index) {
    if (paused.isEmpty()) {
      struck(Kind.PAUSE, () -> cluster.pause(index));
      paused.add(index);
    }
  }

  private void resume(int index) {
    paused.remove(index);
    cluster.resume(index);
  }

  /** All that it had is lost: what it alone had may be, so the others get it before. */
  private void crash(int index) {
    putRight();
    struck(Kind.CRASH, () -> cluster.crash(index));
    cluster.replaceDisk(index);
    cluster.advance(Duration.ofSeconds(1));
    cluster.restart(index);
  }

  /** What it acknowledged is on its disk: at any time where it is strict, else a little later. */
  private void crashWithDisk(int index) {
    if (storage == Mode.NONE) {
      return;
    }
    if (storage == Mode.ASYNC) {
      resumeAll();
      makeRoom();
    }
    paused.remove(index);
    struck(Kind.CRASH_WITH_DISK, () -> cluster.crash(index));
    cluster.disk(index).full(false);
    cluster.advance(upTo(20_000));
    cluster.restart(index);
  }

  private void fill(int index) {
    if (storage != Mode.NONE) {
      struck(Kind.FULL_DISK, () -> cluster.disk(index).full(true));
    }
  }

  /** Nodes take a moment to find out. */
  private void makeRoom() {
    for (int index = 0; index < cluster.nodes().size(); index++) {
      cluster.disk(index).full(false);
    }
    cluster.advance(UNTIL_ALL_IS_SAVED);
  }

  private void resumeAll() {
    List.copyOf(paused).forEach(this::resume);
  }

  /** The function ends on the node, until it is called again. */
  private void unregister(int index) {
    if (!isPaused(index)) {
      SimulatedNode node = cluster.node(index);
      cluster.await(node.operations().register(function, POD, node.name(), "10.0.0.1"));
      struck(Kind.UNREGISTRATION, () -> cluster.await(node.operations().unregister(function, POD)));
    }
  }
}
