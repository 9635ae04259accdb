package io.miso.testing.operator;

import io.miso.node.simulation.SimulatedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Simulated machines in a root site and its shops, in storage mode {@code sync}. Whenever time passes, the fleet checks that at most one node serves
 * as the primary.
 */
final class Fleet implements AutoCloseable {
  static final String FUNCTION = "store";

  /** The function with a primary, which is node-0 at first. It stays in the root site. */
  static final String JOBS = "jobs";

  static final int RETENTION_SECONDS = 20;
  static final int FORGET_AFTER_SECONDS = 120;
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(15);

  /** Departures from the default settings. */
  enum Option {
    PRIMARY,
    SHORT_FORGET_AFTER
  }

  final SimulatedCluster cluster;
  final Timeline timeline;
  private final Set<Option> options;
  private final List<Machine> machines = new ArrayList<>();

  /** Creates a fleet without machines. The directory receives any files that nodes export. */
  Fleet(long seed, Path directory, Set<Option> options) {
    this.options = options;
    this.cluster = SimulatedCluster.of(
        0,
        seed,
        Map.of(
            "miso.storage.mode",
            "sync",
            "miso.storage.directory",
            directory.toString(),
            "miso.engine.event-loops",
            1,
            "miso.replication.tombstone-retention",
            RETENTION_SECONDS + " s",
            "miso.site.uplink.heartbeat-interval",
            "5 s",
            "miso.peers.forget-after",
            has(Option.SHORT_FORGET_AFTER) ? FORGET_AFTER_SECONDS + " s" : "30 days"));
    this.timeline = new Timeline(cluster::millis);
  }

  boolean has(Option option) {
    return options.contains(option);
  }

  /** Starts a new machine with an empty disk. */
  Machine start(Site site) {
    return add(site).start();
  }

  /** Adds a machine that is stopped. It must start before the next one is added. */
  Machine add(Site site) {
    Machine machine = new Machine(this, machines.size(), site);
    machines.add(machine);
    timeline.add(machine + " is added to " + site.name() + " " + site.prefixes());
    updatePartitions();
    return machine;
  }

  List<Machine> machines() {
    return List.copyOf(machines);
  }

  List<Machine> machines(Predicate<Machine> filter) {
    return machines.stream().filter(filter).toList();
  }

  List<Machine> machinesOf(Site site) {
    return machines(machine -> machine.site().name().equals(site.name()));
  }

  void updatePartitions() {
    cluster.network().heal();
    for (Machine one : machines) {
      machines(other -> other.segment() != one.segment())
          .forEach(other -> cluster.network().partition(one.address(), other.address()));
    }
  }

  void advance(Duration duration) {
    advanceUntil(duration, () -> false);
  }

  /** Waits long enough for nodes to connect and replicate. */
  void replicate() {
    advance(Duration.ofSeconds(10));
  }

  /** Waits until connected nodes have dropped their tombstones. */
  void outlastTombstones() {
    advance(Duration.ofSeconds(3 * RETENTION_SECONDS));
  }

  /** Waits until offline nodes are removed, and the tombstones that were kept for them are dropped. */
  void outlastMembership() {
    advance(Duration.ofSeconds(FORGET_AFTER_SECONDS));
    outlastTombstones();
  }

  /** Waits long enough for any recovery, but not for an audit, which could hide a defect. */
  void settle() {
    advance(Duration.ofMinutes(2));
  }

  /** Makes a request, and returns the response. The result is empty after a failure or a timeout. */
  <T> Optional<T> request(Supplier<CompletionStage<T>> request) {
    CompletableFuture<T> response = cluster.call(request).toCompletableFuture();
    advanceUntil(CLIENT_TIMEOUT, response::isDone);
    return response
        .thenApply(Optional::of)
        .exceptionally(failure -> {
          timeline.add("    a request fails: " + failure.getCause());
          return Optional.empty();
        })
        .getNow(Optional.empty());
  }

  private void advanceUntil(Duration limit, BooleanSupplier condition) {
    cluster.advanceUntil(limit, () -> primaries().size() > 1 || condition.getAsBoolean());
    timeline.checkAssertions();
    if (primaries().size() > 1) {
      throw new AssertionError(timeline.timestamped("TWO PRIMARIES: " + primaries()));
    }
  }

  /** Returns the machines that serve {@link #JOBS}. */
  List<Machine> primaries() {
    return machines(Machine::isPrimary);
  }

  @Override
  public void close() {
    try (timeline) {
      cluster.close();
    }
  }
}
