package io.miso.node.simulation.core;

import io.miso.node.identity.NodeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The rule of a lease: a function that is called runs on, by the steady clock of its node. */
final class Leases {
  /** Uses closer together are not told apart. */
  private static final long GRAIN_MS = 1_000;

  private final NodeLife life;
  private final NodeClock clock;
  private final long leaseMs;
  private final RunReport report;
  private final Map<String, Long> lastCallMs = new HashMap<>();
  private final Set<String> ended = new HashSet<>();

  Leases(NodeLife life, NodeClock clock, Duration lease, RunReport report) {
    this.life = life;
    this.clock = clock;
    this.leaseMs = lease.toMillis();
    this.report = report;
  }

  /** A call or registration came. */
  void renewed(String function) {
    lastCallMs.put(function, clock.steadyMillis());
    if (ended.remove(function)) {
      report.leasesRenewed++;
    }
  }

  /** The node takes the function for unused. */
  void ended(String function) {
    report.leasesEnded++;
    ended.add(function);
    long silentMs = clock.steadyMillis() - lastCallMs.getOrDefault(function, -leaseMs);
    Violation.unless(
        silentMs > leaseMs - GRAIN_MS,
        "{}: the lease of {} ends {} ms after a call",
        life,
        function,
        silentMs);
  }
}
