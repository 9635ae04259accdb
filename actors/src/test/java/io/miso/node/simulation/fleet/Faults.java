package io.miso.node.simulation.fleet;

import io.miso.node.simulation.core.Direction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** Injects faults. Each of them ends by itself. */
final class Faults {
  private static final int MAX_MS = 20_000;
  private static final int RETRY_MS = 200;

  enum Kind {
    CRASH_WITH_DISK,
    CRASH_WITHOUT_DISK,
    FREEZE,
    STREAM_BREAK,
    SILENT_BREAK,
    /** A hub crashes or freezes for long enough that its children dial another. */
    HUB_FAILOVER,
    SITE_OFFLINE,
    /** Nothing passes between two nodes of a site. */
    PARTITION,
    /** A site falls into two parts. */
    SPLIT,
    SLOW_LINK
  }

  private final Fleet fleet;
  private final Random random;
  private final Set<Machine> frozenOrOff = new HashSet<>();
  private long lastEndMs;
  private int pending;

  Faults(Fleet fleet) {
    this.fleet = fleet;
    this.random = fleet.random;
  }

  /** Returns the time until all faults so far have ended. */
  long remainingMs() {
    return Math.max(0, lastEndMs - fleet.time.nowMs());
  }

  /** Injects a fault after a delay, or as soon afterwards as it finds a machine that it can strike. */
  void schedule(Kind kind, long delayMs) {
    pending++;
    fleet.time.after(delayMs, () -> {
      pending--;
      if (!strike(kind)) {
        schedule(kind, RETRY_MS);
      }
    });
  }

  boolean hasPending() {
    return pending > 0;
  }

  /** Returns false if the fault cannot strike the machine that was chosen. */
  boolean strike(Kind kind) {
    Machine machine =
        fleet.anyOf(kind == Kind.HUB_FAILOVER ? fleet.sites.get(0).machines : fleet.machines);
    long ms = 1L + random.nextInt(MAX_MS);
    fleet.trace.note(() -> "FAULT " + kind + " at " + machine + " for " + ms + " ms");
    boolean hasStruck = switch (kind) {
      case CRASH_WITH_DISK -> crash(machine, true, ms);
      case CRASH_WITHOUT_DISK -> mayLoseDisk(machine) && crash(machine, false, ms);
      case FREEZE -> freeze(machine, ms);
      case STREAM_BREAK -> breakStream(machine, StreamEnd::breakWithNotice);
      case SILENT_BREAK -> breakStream(machine, StreamEnd::breakSilently);
      case HUB_FAILOVER ->
        random.nextBoolean() ? crash(machine, true, MAX_MS) : freeze(machine, MAX_MS);
      case SITE_OFFLINE -> takeOffline(machine.site, ms);
      case PARTITION -> cut(List.of(machine), List.of(fleet.anyOf(machine.site.machines)), ms);
      case SPLIT -> split(machine.site, ms);
      case SLOW_LINK -> slowDown(machine, ms);
    };
    if (hasStruck) {
      fleet.count(kind.name());
    }
    return hasStruck;
  }

  /** A parent site that loses all its disks forgets its children, and what they have yet to delete. */
  private static boolean mayLoseDisk(Machine machine) {
    return machine.site.children.isEmpty()
        || machine.site.machines.stream()
            .anyMatch(other -> other != machine && !other.hasLostDisk());
  }

  private boolean crash(Machine machine, boolean keepsDisk, long ms) {
    if (!frozenOrOff.add(machine)) {
      return false;
    }
    // A process that is killed has its connections reset. A machine that loses power does not.
    if (random.nextBoolean()) {
      fleet.network.streams(machine).forEach(end -> end.reset("connection reset"));
    }
    machine.crash(keepsDisk);
    endAfter(ms, () -> {
      frozenOrOff.remove(machine);
      machine.start();
    });
    return true;
  }

  private boolean freeze(Machine machine, long ms) {
    if (!frozenOrOff.add(machine)) {
      return false;
    }
    machine.freeze();
    endAfter(ms, () -> {
      frozenOrOff.remove(machine);
      machine.thaw();
    });
    return true;
  }

  private boolean breakStream(Machine machine, Consumer<StreamEnd> fault) {
    List<StreamEnd> open = fleet.network.streams(machine);
    if (!open.isEmpty()) {
      fault.accept(fleet.anyOf(open));
    }
    return !open.isEmpty();
  }

  /** Partitions a site from its parent. */
  boolean takeOffline(Site site, long ms) {
    return site.parent != null && cut(site.machines, site.parent.machines, ms);
  }

  private boolean split(Site site, long ms) {
    List<Machine> shuffled = new ArrayList<>(site.machines);
    Collections.shuffle(shuffled, random);
    int half = site.size / 2;
    return cut(shuffled.subList(0, half), shuffled.subList(half, site.size), ms);
  }

  private boolean cut(List<Machine> some, List<Machine> others, long ms) {
    List<Direction> directions = between(some, others);
    directions.forEach(Direction::cut);
    endAfter(ms, () -> directions.forEach(Direction::uncut));
    return !directions.isEmpty();
  }

  private boolean slowDown(Machine machine, long ms) {
    Site parent = machine.site.parent;
    List<Direction> directions = between(
        List.of(machine), (machine.isGateway && parent != null ? parent : machine.site).machines);
    long delayMs = random.nextInt(800);
    long bytesPerSecond = 2_000L + random.nextInt(20_000);
    for (Direction direction : directions) {
      direction.delayMs += delayMs;
      direction.bytesPerSecond = bytesPerSecond;
      endAfter(ms, () -> {
        direction.delayMs -= delayMs;
        direction.bytesPerSecond = Long.MAX_VALUE;
      });
    }
    return !directions.isEmpty();
  }

  private List<Direction> between(List<Machine> some, List<Machine> others) {
    List<Direction> directions = new ArrayList<>();
    for (Machine one : some) {
      for (Machine other : others) {
        if (one != other) {
          directions.add(fleet.network.direction(one, other));
          directions.add(fleet.network.direction(other, one));
        }
      }
    }
    return directions;
  }

  private void endAfter(long ms, Runnable end) {
    lastEndMs = Math.max(lastEndMs, fleet.time.nowMs() + ms);
    fleet.time.after(ms, end);
  }
}
