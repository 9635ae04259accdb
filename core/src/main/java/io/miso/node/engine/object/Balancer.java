package io.miso.node.engine.object;

import io.miso.crdt.BoundedCounter;
import io.miso.node.engine.rights.Participants;
import io.miso.node.function.FunctionUse;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides when the continuously spreading counters of a shard check their rights: after a change of
 * the counter, and after a change of the nodes that take part or of the routes to other sites. An unused counter sends nothing.
 *
 * <p>It also renews the lease of their function. An idle node would otherwise give up its share, and have nothing to sell once it is offline.
 */
public final class Balancer {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /** Limits the requests after a node has joined. The other counters are checked in later intervals. */
  private static final int MAX_CHECKS = 250;

  /** Requests that change nothing are repeated this often, with a backoff that doubles from one second. */
  private static final int MAX_RETRIES = 6;

  private static final long FIRST_BACKOFF_MS = 1_000;

  /** One counter that spreads continuously. */
  private static final class Entry {
    private final Replica replica;
    private final Group group;
    private int retries;
    private long retryAtMs = Long.MIN_VALUE;
    private long postponedUntilMs = Long.MIN_VALUE;

    private Entry(Replica replica, Group group) {
      this.replica = replica;
      this.group = group;
    }
  }

  /** The counters of one function. */
  private static final class Group {
    private final Map<Replica, Entry> counters = new LinkedHashMap<>();
    private final FunctionUse use;
    private Participants participants = Participants.NONE;
    private long routesVersion;

    private Group(FunctionUse use) {
      this.use = use;
    }
  }

  private final Shard shard;
  private final Map<String, Group> groups = new HashMap<>();

  /** The counters that need a check, longest waiting first. */
  private final Map<Replica, Entry> pending = new LinkedHashMap<>();

  private boolean scheduled;
  private boolean leaving;

  Balancer(Shard shard) {
    this.shard = shard;
  }

  /** Notes a new state of a bounded counter. */
  void changed(Replica replica) {
    if (!(replica.published().state() instanceof BoundedCounter counter && counter.isSpreading())) {
      remove(replica);
      return;
    }
    Group group = groups.computeIfAbsent(
        replica.object().function.name, name -> new Group(replica.object().function.use));
    checkSoon(group.counters.computeIfAbsent(replica, same -> new Entry(replica, group)));
    schedule();
  }

  void remove(Replica replica) {
    Group group = groups.get(replica.object().function.name);
    if (group != null && group.counters.remove(replica) != null) {
      pending.remove(replica);
      if (group.counters.isEmpty()) {
        groups.remove(replica.object().function.name);
      }
    }
  }

  /** Delays the next check while a peer collects rights for a subtraction. Rights that moved meanwhile could escape it. */
  void postpone(Replica replica) {
    Entry entry = pending.get(replica);
    if (entry != null) {
      entry.postponedUntilMs = shard.clock.steadyMillis()
          + shard.scope.settings().restore().timeout().toMillis();
    }
  }

  /** Ends all checks, because the node hands over its rights. */
  public void leave() {
    leaving = true;
  }

  public boolean isLeaving() {
    return leaving;
  }

  private void checkSoon(Entry entry) {
    entry.retries = 0;
    entry.retryAtMs = Long.MIN_VALUE;
    pending.put(entry.replica, entry);
  }

  private void schedule() {
    if (!scheduled && !groups.isEmpty()) {
      scheduled = true;
      shard.actor.tellAfter(this, INTERVAL, this::tick);
    }
  }

  private void tick() {
    if (leaving) {
      return;
    }
    long routesVersion = shard.scope.replication().otherSites().routesVersion();
    groups.forEach((function, group) -> {
      Participants now = shard.scope.replication().participants(function, true);
      if (now.runsHere()) {
        renew(group.use);
      }
      if (!now.equals(group.participants) || routesVersion != group.routesVersion) {
        group.routesVersion = routesVersion;
        group.participants = now;
        group.counters.values().forEach(this::checkSoon);
      }
    });
    due().forEach(this::check);
    scheduled = false;
    schedule();
  }

  /** Leaves a recent lease alone, so that a function whose last instance is unregistering can end. */
  private void renew(FunctionUse use) {
    long nowMs = shard.clock.steadyMillis();
    if (nowMs - use.lastUsedMs() > shard.scope.settings().functions().lease().toMillis() / 2) {
      use.touch(nowMs);
    }
  }

  private List<Entry> due() {
    long nowMs = shard.clock.steadyMillis();
    return pending.values().stream()
        .filter(entry -> Math.max(entry.retryAtMs, entry.postponedUntilMs) <= nowMs)
        .limit(MAX_CHECKS)
        .toList();
  }

  private void check(Entry entry) {
    pending.remove(entry.replica);
    CrdtCore counter = CrdtCore.withRights(entry.replica);
    if (counter != null
        && counter.refill(entry.group.participants)
        && entry.retries < MAX_RETRIES) {
      entry.retryAtMs = shard.clock.steadyMillis() + (FIRST_BACKOFF_MS << entry.retries++);
      pending.put(entry.replica, entry);
    }
  }
}
