package io.miso.node.simulation.fleet;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One seeded run: work without faults, work with faults, and then quiet until the fleet has settled. It throws a {@link Violation} if a check fails. */
final class FleetRun {
  private static final long MEETING_MS = 10_000;
  private static final long CALM_MS = 5_000;
  private static final long RETENTION_MS = 4_000;

  /** Longer than nodes keep a tombstone and then remember it, which is eleven times the retention. */
  private static final long LONG_OFFLINE_MS = 15 * RETENTION_MS;

  private static final long FAULTY_MS = LONG_OFFLINE_MS;
  private static final long LOOK_MS = 5_000;

  /** Longer than it takes to notice that an idle uplink is broken, and to dial again. */
  private static final long RECOVERY_MS = 20_000;

  /** A node asks a site for its tombstones less often with each failure. */
  private static final long MAX_SETTLING_MS = 15 * 60_000;

  private static final int MAX_SKEW_MS = 20_000;

  /** No fault lasts until a node is removed. The id of a lost disk is, unless its successor has replaced it earlier. */
  private static final String SETTINGS = "replication.tombstone-retention = " + RETENTION_MS
      + " ms, site.uplink.heartbeat-interval = 8 s, peers.forget-after = 3 minutes\n";

  private static final List<String> VARIATIONS = List.of(
      "functions.evict-after = 1 s",
      "storage.mode = sync",
      "replication.repair-interval = 2 s",
      "replication { window = 1, batch-bytes = 500, pending-bytes = 6000 }",
      "site.uplink { interval = 2 s, compression = off }",
      "site.uplink.bandwidth = 4 KiB",
      "engine.activate-after = 1");

  private final Fleet fleet;
  private final Random random;
  private final Placement placement;
  private final Faults faults;
  private final Deletions deletions;
  private final Messages messages;
  private final List<Activity> activities;
  private final List<Machine> callers;

  /** Plans a small fleet of a random size. */
  static FleetRun small(long seed, int maxSites, Variant variant, boolean isTraced) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    int sites = 2 + random.nextInt(maxSites - 1);
    return new FleetRun(random, sites, sites + random.nextInt(2 * sites + 1), variant, isTraced);
  }

  /** Plans a fleet with so many sites and nodes below the cloud. */
  FleetRun(Random random, int sites, int nodes, Variant variant, boolean isTraced) {
    this.random = random;
    String settings = VARIATIONS.stream()
        .filter(any -> random.nextInt(3) == 0)
        .collect(Collectors.joining("\n", SETTINGS, ""));
    fleet = new Fleet(RandomTree.of(random, sites, nodes), settings, random, variant, isTraced);
    boolean hasSkew = random.nextBoolean();
    for (Site site : fleet.sites) {
      for (Machine machine : site.machines) {
        machine.runsFunction = random.nextBoolean();
        machine.skewMs = hasSkew ? random.nextInt(MAX_SKEW_MS) : 0;
      }
      fleet.anyOf(site.machines).runsFunction |= site.children.isEmpty();
    }
    callers = fleet.callers();
    placement = new Placement(fleet.sites);
    faults = new Faults(fleet);
    deletions = new Deletions(fleet, placement);
    messages = new Messages(fleet, placement);
    activities = List.of(
        new Writes(fleet, placement),
        deletions,
        new Expiry(fleet, placement),
        new Stocks(fleet, placement),
        messages);
    fleet.observers.add(new GrantCheck(fleet, placement));
    fleet.observers.addAll(activities);
    fleet.trace.note(() -> "settings: " + settings);
    for (Site site : fleet.sites) {
      fleet.trace.note(() -> site + " below " + site.parent + " with " + site.gateways
          + " gateways, " + site.limit + " " + site.grant + "; the function runs on "
          + site.machines.stream().filter(machine -> machine.runsFunction).toList());
    }
  }

  /** Returns how often each kind of event occurred. */
  Map<String, Long> run() {
    fleet.start();
    fleet.pass(MEETING_MS);
    work(CALM_MS);
    messages.checkAtRest();
    for (int i = 0; i <= fleet.sites.size() / 20; i++) {
      deleteWhileOffline(fleet.anyOf(fleet.sites.subList(1, fleet.sites.size())));
    }
    workUnderFaults();
    fleet.pass(faults.remainingMs() + RECOVERY_MS);
    settle();
    activities.forEach(Activity::checkAtRest);
    settle();
    fleet.counts.put("nodes", (long) fleet.machines.size());
    return fleet.counts;
  }

  /** Returns the last events, if the run is traced. */
  String trace() {
    return fleet.trace.toString();
  }

  /** Injects every kind of fault once, and further ones in a larger fleet. */
  private void workUnderFaults() {
    List<Faults.Kind> kinds = List.of(Faults.Kind.values());
    kinds.forEach(kind -> faults.schedule(kind, random.nextInt((int) FAULTY_MS)));
    for (int i = 0; i < fleet.machines.size() / 3; i++) {
      fleet.time.after(random.nextInt((int) FAULTY_MS), () -> faults.strike(fleet.anyOf(kinds)));
    }
    work(FAULTY_MS);
    while (faults.hasPending()) {
      work(LOOK_MS);
    }
  }

  /** Operates once a second for every four sites, and at least six times. */
  private void work(long ms) {
    for (long i = 0; i < ms / 1_000 * Math.max(6, fleet.sites.size() / 4); i++) {
      fleet.time.after(random.nextInt((int) ms), () -> {
        Machine machine = fleet.anyOf(callers);
        if (machine.isResponsive()) {
          fleet
              .anyOf(activities)
              .step(machine.running(), fleet.anyOf(placement.writtenBy(machine.site)));
        }
      });
    }
    fleet.pass(ms);
  }

  /** Takes a site offline for long, with CRDTs that other sites then delete. */
  private void deleteWhileOffline(Site site) {
    for (ObjectKey object : new LinkedHashSet<>(placement.writtenBy(site))) {
      List<Machine> others = placement.writers(object).stream()
          .filter(machine -> !site.subtree().contains(machine.site))
          .toList();
      if (!others.isEmpty()) {
        Machine other = fleet.anyOf(others);
        CrdtKey key = deletions.create(other.running(), object);
        fleet.time.after(RETENTION_MS + 1, () -> {
          if (other.isResponsive()) {
            deletions.delete(other.running(), key);
          }
        });
      }
    }
    fleet.time.after(RETENTION_MS, () -> {
      fleet.trace.note(() -> "FAULT " + site + " is offline for long");
      faults.takeOffline(site, LONG_OFFLINE_MS);
    });
  }

  private void settle() {
    long endMs = fleet.time.nowMs() + MAX_SETTLING_MS;
    while (fleet.time.nowMs() < endMs && unsettled().findAny().isPresent()) {
      fleet.pass(LOOK_MS);
    }
    unsettled().forEach(problem -> fleet.fail("after the faults: {}", problem));
    fleet.pass(0);
  }

  private Stream<String> unsettled() {
    return activities.stream().flatMap(Activity::unsettled);
  }
}
