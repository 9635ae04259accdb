package io.miso.node.simulation.fleet;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.simulation.core.Trace;
import io.miso.node.simulation.core.Violation;
import io.miso.node.simulation.core.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The machines of a tree of sites, with their network and virtual time. */
final class Fleet {
  static final String FUNCTION = "shop";

  private static final long MAX_WAIT_MS = 60_000;

  final VirtualTime time = new VirtualTime();
  final Random random;
  final Variant variant;
  final Layout layout;
  final Trace trace;
  final Network network;
  final List<Site> sites;
  final List<Machine> machines = new ArrayList<>();
  final List<Observer> observers = new ArrayList<>();

  /** How often each kind of event has occurred. */
  final Map<String, Long> counts = new TreeMap<>();

  /** Receives what happens in a fleet. It may be called from within a node, and must not call one. */
  interface Observer {
    default void started(Node node) {}

    default void published(Machine machine, CrdtKey key, Published state) {}

    default void dropped(Machine machine, CrdtKey key) {}

    /** Called once the disk has its final content, or has been replaced. */
    default void crashed(Machine machine, boolean keptDisk) {}

    /** Reports a frame as it is on the wire, and inflated. */
    default void sent(Machine from, Machine to, int bytes, PeerFrame frame) {}
  }

  /** @param settings the changed keys of the section {@code miso}, for all nodes */
  Fleet(Site cloud, String settings, Random random, Variant variant, boolean isTraced) {
    this.random = random;
    this.variant = variant;
    this.layout = new Layout(variant.splitsByKeys());
    this.trace = new Trace(isTraced, time);
    this.network = new Network(this);
    this.sites = cloud.subtree();
    for (Site site : sites) {
      for (int i = 0; i < site.size; i++) {
        Machine machine = new Machine(this, site, i, settings);
        site.machines.add(machine);
        machines.add(machine);
        network.add(machine);
      }
    }
  }

  static ObjectKey object(String id) {
    return new ObjectKey(FUNCTION, id);
  }

  /** Starts all nodes within a few seconds. */
  void start() {
    machines.forEach(machine -> time.after(random.nextInt(3_000), machine::start));
  }

  void pass(long ms) {
    time.runUntil(time.nowMs() + ms);
  }

  /** Starts an operation, and advances time until it has passed its result to the callback. */
  <T> T await(Consumer<Consumer<T>> operation) {
    List<T> results = new ArrayList<>();
    operation.accept(results::add);
    for (long endMs = time.nowMs() + MAX_WAIT_MS; results.isEmpty(); pass(10)) {
      Violation.unless(time.nowMs() < endMs, "an operation never ends");
    }
    return results.get(0);
  }

  /** See {@link #fail}. */
  void check(boolean holds, String broken, @Nullable Object... details) {
    if (!holds) {
      fail(broken, details);
    }
  }

  /**
   * Reports a violation after the current event, because a node might catch it.
   *
   * @param broken what is wrong, with {@code {}} for each detail
   */
  void fail(String broken, @Nullable Object... details) {
    Violation violation =
        Violation.of(broken, Stream.of(details).map(String::valueOf).toArray());
    time.after(0, () -> variant.violated(violation));
  }

  /** Returns the machines that run the function. */
  List<Machine> callers() {
    return machines.stream().filter(machine -> machine.runsFunction).toList();
  }

  void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }

  <T> T anyOf(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }
}
