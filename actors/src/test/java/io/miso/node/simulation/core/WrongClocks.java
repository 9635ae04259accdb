package io.miso.node.simulation.core;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;

/**
 * Clocks that differ by up to the skew, of which one jumps by a year, and counters that last for a while meanwhile. Each node has to show them until their end and no
 * longer, by the clock that its machine had before the jump.
 */
final class WrongClocks {
  private static final ObjectKey OBJECT = new ObjectKey(Workload.FUNCTIONS.get(0), "lasting");
  static final long YEAR_MS = Duration.ofDays(365).toMillis();
  private static final int COUNTERS = 12;

  /** In this time, which operations and faults take as well, counters begin and are renewed, and the clock jumps. */
  private static final int BUSY_MS = 30_000;

  private static final long FIRST_MS = 2_000;
  private static final long LOOK_MS = 250;

  /** A counter that is written once, and may be renewed. */
  private static final class Counter {
    private final CrdtKey key;
    private final Set<Place> showing = new HashSet<>();
    private final Set<Place> over = new HashSet<>();

    /** All ends that were set lie between these two. */
    private long earliestEndMs = Long.MAX_VALUE;

    private long latestEndMs;
    private int unanswered;

    private Counter(int number) {
      key = new CrdtKey(OBJECT, "counter-" + number, CrdtType.PNCOUNTER);
    }
  }

  private final World world;
  private final Random random;
  private final int skewMs;
  private final Place jumping;
  private final List<Counter> counters = new ArrayList<>();

  /** Starts checking. No node may crash, and no function end. */
  WrongClocks(World world, Place jumping) {
    this.world = world;
    this.random = world.random();
    this.skewMs = (int) world.settings().limits().clockSkew().toMillis();
    this.jumping = jumping;
    look();
  }

  /** Plans random skews, counters and a jump, before the nodes start. */
  static WrongClocks atRandom(World world) {
    WrongClocks clocks = new WrongClocks(world, anyRunner(world));
    clocks.planAll();
    return clocks;
  }

  private void planAll() {
    world.places().forEach(place -> place.skewClock(random.nextInt(skewMs + 1)));
    world.time().after(FIRST_MS + random.nextInt(BUSY_MS), () -> {
      world.trace().note(() -> "FAULT a year at " + jumping);
      jumping.jumpClock(random.nextBoolean() ? YEAR_MS : -YEAR_MS);
      // Ends that are set by the wrong clock are what could reach the others.
      counters.subList(0, COUNTERS / 4).forEach(counter -> setEnd(counter, jumping, false));
    });
    for (int number = 0; number < COUNTERS; number++) {
      plan(new Counter(number));
    }
  }

  /** Creates a counter with a TTL. */
  CrdtKey create(Place place, long ttlMs) {
    Counter counter = new Counter(counters.size());
    counters.add(counter);
    setEnd(counter, place, true, ttlMs);
    return counter.key;
  }

  void renew(CrdtKey key, Place place, long ttlMs) {
    setEnd(counter(key), place, false, ttlMs);
  }

  /** Checks a counter now, and returns true if the node shows it. */
  boolean isShown(CrdtKey key, Place place) {
    Counter counter = counter(key);
    check(counter, place);
    return counter.showing.contains(place);
  }

  private Counter counter(CrdtKey key) {
    return counters.stream().filter(each -> each.key.equals(key)).findFirst().orElseThrow();
  }

  /** Lets time pass until all that expires is over by the slowest clock. */
  void outlast() {
    world.time().runUntil(Math.max(world.time().nowMs(), FIRST_MS + 2 * BUSY_MS) + 2L * skewMs);
  }

  private void plan(Counter counter) {
    counters.add(counter);
    long beginMs = FIRST_MS + random.nextInt(BUSY_MS);
    world.time().after(beginMs, () -> setEnd(counter, anyRunner(world), true));
    if (random.nextBoolean()) {
      world
          .time()
          .after(beginMs + random.nextInt(BUSY_MS), () -> setEnd(counter, anyRunner(world), false));
    }
  }

  private void setEnd(Counter counter, Place place, boolean begins) {
    setEnd(counter, place, begins, 1L + random.nextInt(skewMs));
  }

  private void setEnd(Counter counter, Place place, boolean begins, long lastsMs) {
    NodeLife life = Objects.requireNonNull(place.life());
    Update.Expire end = new Update.Expire(lastsMs, true);
    Update update = begins ? new Update.Lasting(new Update.CounterAdd(1), end) : end;
    world.trace().note(() -> life + " does " + update + " on " + counter.key.name());
    counter.earliestEndMs = Math.min(counter.earliestEndMs, place.unjumpedMs() + lastsMs);
    counter.unanswered++;
    life.enter(() -> life.update(counter.key, update, outcome -> {
      counter.unanswered--;
      if (outcome instanceof Outcome.Done) {
        counter.latestEndMs = Math.max(counter.latestEndMs, place.unjumpedMs() + lastsMs);
      }
    }));
  }

  private static List<Place> runners(World world) {
    return world.places().stream()
        .filter(place -> place.functions().contains(OBJECT.function()))
        .toList();
  }

  private static Place anyRunner(World world) {
    List<Place> runners = runners(world);
    return runners.get(world.random().nextInt(runners.size()));
  }

  private void look() {
    world.time().after(LOOK_MS, () -> {
      for (Place place : runners(world)) {
        counters.forEach(counter -> check(counter, place));
      }
      look();
    });
  }

  private void check(Counter counter, Place place) {
    NodeLife life = Objects.requireNonNull(place.life());
    CrdtHandle copy = life.table().get(counter.key);
    if (copy != null && copy.published().at(life.timeMs()).isLive()) {
      counter.showing.add(place);
      Violation.unless(
          counter.unanswered > 0 || place.unjumpedMs() < counter.latestEndMs,
          counter.over.contains(place)
              ? "{} was over on {}, and returns without a renewal"
              : "{} outlasts its end on {}",
          counter.key,
          life);
    } else if (counter.showing.remove(place)) {
      counter.over.add(place);
      world.report().endsChecked++;
      Violation.unless(
          place.unjumpedMs() >= counter.earliestEndMs,
          "{} expires early on {} node: {}",
          counter.key,
          place == jumping ? "the jumping" : "another",
          life);
    }
  }
}
