package io.miso.node.simulation.core;

import io.miso.node.operation.CrdtKey;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.MemoryDisk;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One run: operations while faults strike, then quiet until all nodes agree. */
final class CoreRun {
  /** Whether a frame may be lost from a stream that goes on, which needs a repair that does not wait for the stream to break. */
  static final boolean STREAMS_MAY_LOSE_FRAMES = true;

  /** The first faults of a run, whose kinds follow from its seed. */
  static final int SCHEDULED_FAULTS = 3;

  private static final int OPERATIONS = 220;
  private static final int STEPS_PER_TRANSACTION = 4;
  private static final int STEPS_PER_RETRY = 20;
  private static final int LEAST_OPERATIONS = 200;
  private static final int LEAST_CRDTS = 5;
  private static final int LEAST_TYPES = 3;
  private static final int LEAST_FAULTS = 4;
  private static final int MORE_FAULTS = 8;
  private static final long LONGEST_STEP_MS = 300;

  /** Where settings leave less time than that, nodes cannot tell each other in it what they have. */
  private static final int ROUNDS_TO_FORGET = 5;

  private static final long LONGEST_GAP_MS = 1_000;
  private static final int LATEST_BACKUP_MS = 20_000;
  private static final long LONGEST_DOWN_MS = 5_000;
  private static final long MEETING_MS = 1_000;
  private static final long QUIET_MS = 60_000;

  private final World world;
  private final Workload workload;
  private final @Nullable DatabaseWorkload databases;
  private final @Nullable PrimaryWorkload primary;
  private final @Nullable FailoverWorkload failover;
  private final Faults faults;
  private final Quiet quiet;
  private final Random random;

  CoreRun(long seed, NodeSettings settings, CoreVariant variant, boolean traced) {
    this(new Random(seed), settings, variant, traced);
    faults.schedule(seed, SCHEDULED_FAULTS);
  }

  private CoreRun(Random random, NodeSettings settings, CoreVariant variant, boolean traced) {
    this(random, 3 + random.nextInt(5), settings, variant, traced);
  }

  /** As many nodes as wanted. */
  CoreRun(Random random, int nodes, NodeSettings settings, CoreVariant variant, boolean traced) {
    this.random = random;
    world = new World(nodes, settings, variant, random, traced);
    workload = new Workload(world);
    faults = new Faults(world);
    databases = variant.usesDatabases() ? new DatabaseWorkload(world) : null;
    primary = variant.hasPrimary() ? new PrimaryWorkload(world) : null;
    failover = settings.failover().functions().isEmpty() ? null : new FailoverWorkload(world);
    List<CrdtKey> keys = new ArrayList<>(workload.keys());
    if (databases != null) {
      keys.addAll(Order.KEYS);
    }
    quiet = new Quiet(world, keys);
  }

  /** Throws a {@link Violation} where a rule is broken. */
  RunReport run() {
    workload.spread(world.places());
    WrongClocks clocks = world.variant().hasWrongClocks() ? WrongClocks.atRandom(world) : null;
    world.places().forEach(Place::start);
    world.time().runUntil(MEETING_MS);
    if (primary != null) {
      primary.assign();
    }
    if (failover != null) {
      failover.checkAvailable(workload::keepCalling);
      failover.checkTakeover(workload::keepCalling);
    }
    if (world.variant().startsFromBackup()) {
      operateAndStartFromBackup();
    } else {
      operate();
      faults.heal();
    }
    settle();
    if (primary != null) {
      primary.checkAvailable(workload::keepCalling);
    }
    if (failover != null) {
      failover.checkAvailable(workload::keepCalling);
    }
    if (clocks != null) {
      clocks.outlast();
    }
    // Nothing else goes over a stream at rest, and shows that it broke.
    Expiring.checkGone(world);
    if (databases != null) {
      databases.check();
      databases.checkExpired();
    }
    if (world.variant().spreadsRights()) {
      new SpreadCheck(world, workload::keepCalling).of(workload.keys());
    }
    new SellOut(world).of(workload.keys(), workload::keepCalling);
    forget();
    if (world.variant().readsLargeStates()) {
      readLargeStates();
    }
    checkItWasARun();
    world.report().runs = 1;
    return world.report();
  }

  /** Operations while nothing goes wrong, and time until all is told. */
  void calm() {
    workload.spread(world.places());
    world.places().forEach(Place::start);
    world.time().runUntil(MEETING_MS);
    operateCalmly(OPERATIONS);
    settle();
    passes(QUIET_MS);
  }

  private void operateCalmly(int steps) {
    for (int step = 0; step < steps; step++) {
      workload.step();
      passes(random.nextInt((int) LONGEST_STEP_MS));
    }
  }

  /** The backup is from the time of the faults. The node is started from it where it reaches the others, and is called at once. */
  private void operateAndStartFromBackup() {
    Place place = world.places().get(random.nextInt(world.places().size()));
    List<MemoryDisk> backup = new ArrayList<>();
    world
        .time()
        .after(random.nextInt(LATEST_BACKUP_MS), () -> backup.add(place.disk().copied()));
    operate();
    faults.heal();
    passes(LONGEST_DOWN_MS);
    settle();
    world.trace().note(() -> "FAULT an old backup at " + place);
    world.disturbed();
    place.restore(backup.get(0), MEETING_MS);
    passes(MEETING_MS);
    operateCalmly(OPERATIONS / 2);
  }

  /** A node that has none of it reads each large state, and has to see all parts. */
  private void readLargeStates() {
    for (CrdtKey key : workload.keys()) {
      boolean hasParts = Workload.isLong(key.name())
          && world.union(key).weight() > 2 * world.settings().replication().batchBytes();
      world.places().stream()
          .map(Place::life)
          .filter(life -> hasParts && life != null && life.table().get(key) == null)
          .findFirst()
          .ifPresent(life -> {
            RestoreCheck restore = RestoreCheck.begin(world, life, key);
            long checked = world.report().restoresChecked;
            life.enter(() -> life.read(key, restore::answered));
            passes(world.settings().restore().timeout().toMillis());
            world.report().readsInParts += world.report().restoresChecked - checked;
          });
    }
  }

  private void passes(long ms) {
    world.time().runUntil(world.time().nowMs() + ms);
  }

  /** Streams that stand. */
  int streams() {
    return world.openWires().size();
  }

  /** What is sent while so much time passes. */
  RunReport within(long ms) {
    RunReport before = new RunReport();
    before.add(world.report());
    passes(ms);
    return world.report().since(before);
  }

  String trace() {
    return world.trace().toString();
  }

  /** As many operations as wanted; those on a node that crashes first do not count. */
  private void operate() {
    int count = LEAST_FAULTS + random.nextInt(MORE_FAULTS);
    Set<Integer> strikes = new HashSet<>();
    while (strikes.size() < count) {
      strikes.add(random.nextInt(OPERATIONS));
    }
    for (int step = 0;
        step < OPERATIONS || world.report().operations < LEAST_OPERATIONS || faults.hasScheduled();
        step++) {
      if (strikes.contains(step)
          || (step >= OPERATIONS && step % STEPS_PER_RETRY == 0 && faults.hasScheduled())) {
        faults.strike();
      }
      workload.step();
      if (databases != null && random.nextInt(STEPS_PER_TRANSACTION) == 0) {
        databases.step();
      }
      if (primary != null) {
        primary.step();
      }
      if (failover != null) {
        failover.step();
      }
      passes(random.nextInt((int) LONGEST_STEP_MS));
    }
  }

  /** Functions go on calling until all is told. A node whose disk had no room tries again first, and answers then. */
  private void settle() {
    passes(NodeLife.LONGEST_UNSAVED_WITH_ROOM_MS);
    long end = world.time().nowMs() + QUIET_MS;
    while (quiet.missing().isPresent() && world.time().nowMs() < end) {
      workload.keepCalling();
      passes(500);
    }
    quiet.check();
  }

  /** What deletions left goes within the time that the settings name, whether functions are called on or not. */
  private void forget() {
    boolean calls = random.nextBoolean();
    NodeSettings.Replication settings = world.settings().replication();
    long dueMs = Math.max(
        settings.collectAfter().toMillis(),
        ROUNDS_TO_FORGET * settings.repairInterval().toMillis());
    // A node whose clock is behind the writer's keeps expired data longer by the difference.
    long end = world.time().nowMs() + dueMs + quiet.clockSpreadMs();
    while (world.time().nowMs() < end) {
      if (calls) {
        workload.keepCalling();
      }
      passes(Math.min(LONGEST_GAP_MS, end - world.time().nowMs()));
    }
    quiet.checkCollected(dueMs);
  }

  private void checkItWasARun() {
    RunReport report = world.report();
    Violation.unless(report.operations >= LEAST_OPERATIONS, "{} operations", report.operations);
    Violation.unless(report.strikes >= LEAST_FAULTS, "{} faults", report.strikes);
    long types = workload.used().stream().map(CrdtKey::type).distinct().count();
    Violation.unless(
        workload.used().size() >= LEAST_CRDTS && types >= LEAST_TYPES,
        "{} CRDTs of {} types",
        workload.used().size(),
        types);
  }
}
