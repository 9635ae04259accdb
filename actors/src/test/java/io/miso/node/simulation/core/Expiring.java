package io.miso.node.simulation.core;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.List;

/** A counter, and counters in a map, that last for a short time after each change, and have to be gone soon after the last one. */
final class Expiring {
  static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf(Workload.FUNCTIONS.get(0)), "window", CrdtType.PNCOUNTER);

  static final CrdtKey MAP =
      new CrdtKey(ObjectKey.defaultOf(Workload.FUNCTIONS.get(0)), "windows", CrdtType.OR_MAP);

  private static final int FIELDS = 3;

  private static final long SHORT_MS = 1_500;

  /** Longer than everybody takes to look for what is over. */
  private static final long LOOKED_FOR_MS = 3_000;

  private Expiring() {}

  /** Changes one of them, or lets it last longer. */
  static void operate(World world, NodeLife life) {
    long amount = 1L + world.random().nextInt(9);
    Update.Expire end = new Update.Expire(SHORT_MS, true);
    boolean adds = world.random().nextInt(4) > 0;
    Update update = adds ? new Update.Lasting(new Update.CounterAdd(amount), end) : end;
    boolean isInMap = world.variant().endsFields() && world.random().nextBoolean();
    Field field = new Field(Value.of(amount % FIELDS), CrdtType.PNCOUNTER);
    CrdtKey key = isInMap ? MAP : COUNTER;
    world.trace().note(() -> life + " does " + update + " on " + key.name());
    life.update(key, isInMap ? new Update.MapUpdate(field, update) : update, outcome -> {
      if (adds && outcome instanceof Outcome.Done done) {
        world.report().expiring++;
        Crdt<?> counter = done.state() instanceof ORMap map ? map.get(field) : done.state();
        long value = ((PNCounter) counter).value();
        Violation.unless(value >= amount, "{} added {}, and has {}", life, amount, value);
      }
    });
  }

  /** Nobody changes it any more. Where a clock was set, its end may be an hour away. */
  static void checkGone(World world) {
    if (world.report().faults(FaultKind.CLOCK_JUMP) > 0) {
      return;
    }
    world.time().runUntil(world.time().nowMs() + SHORT_MS + LOOKED_FOR_MS);
    for (Place place : world.places()) {
      NodeLife life = place.life();
      for (CrdtKey key : List.of(COUNTER, MAP)) {
        Violation.unless(
            life == null || !life.table().hasContent(key),
            "{} keeps data that has expired on all nodes",
            place);
      }
    }
  }
}
