package io.miso.node.simulation.core;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.ReplyGate;
import io.miso.node.operation.Update;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** All nodes try to issue ids from a counter of a function with failover, and to read it. Each result must include every id that was issued before its request. */
final class FailoverWorkload {
  static final String FUNCTION = "locks";

  private static final CrdtKey IDS =
      new CrdtKey(ObjectKey.defaultOf(FUNCTION), "ids", CrdtType.PNCOUNTER);
  private static final long POLL_MS = 500;
  private static final long PATIENCE_MS = 60_000;

  private final World world;
  private final Set<Long> issued = new HashSet<>();
  private long highest;
  private @Nullable NodeLife lastIssuer;

  FailoverWorkload(World world) {
    this.world = world;
  }

  void step() {
    for (NodeLife life : lives()) {
      life.enter(() -> request(life, world.random().nextBoolean()));
    }
  }

  /** Fails unless a node issues an id soon. */
  void checkAvailable(Runnable meanwhile) {
    int before = issued.size();
    long endMs = world.time().nowMs() + PATIENCE_MS;
    while (issued.size() == before && world.time().nowMs() < endMs) {
      meanwhile.run();
      step();
      world.time().runUntil(world.time().nowMs() + POLL_MS);
    }
    Violation.unless(
        issued.size() > before,
        "no primary serves: {}",
        lives().stream().map(life -> life.primaries().route(FUNCTION).fault()).toList());
  }

  /** Freezes the primary until another node issues an id, so that every run has a failover. */
  void checkTakeover(Runnable meanwhile) {
    Place primary = Objects.requireNonNull(lastIssuer).place();
    world.trace().note(() -> "FAULT a pause of the primary " + primary);
    world.disturbed();
    primary.pause();
    checkAvailable(meanwhile);
    world.disturbed();
    primary.resume();
    Violation.unless(world.report().idsAfterMoves > 0, "no node has replaced {}", primary);
  }

  private List<NodeLife> lives() {
    return world.places().stream().map(Place::life).filter(Objects::nonNull).toList();
  }

  private void request(NodeLife life, boolean writes) {
    ReplyGate gate = life.primaries().route(FUNCTION).gate();
    if (gate == null) {
      return;
    }
    long floor = highest;
    Consumer<Outcome> held = outcome -> gate.whenAnswerable(isSafe -> {
      if (isSafe && outcome instanceof Outcome.Done done) {
        check(life, ((PNCounter) done.state()).value(), floor, writes);
      }
    });
    if (writes) {
      life.update(IDS, new Update.CounterAdd(1), held);
    } else {
      life.read(IDS, held);
    }
  }

  private void check(NodeLife life, long value, long floor, boolean isNewId) {
    Violation.unless(
        value >= floor, "{} shows {} after another reply has shown {}", life, value, floor);
    highest = Math.max(highest, value);
    if (isNewId) {
      Violation.unless(value > floor && issued.add(value), "{} issues id {} again", life, value);
      world.report().idsAfterMoves +=
          lastIssuer == null || lastIssuer.place().equals(life.place()) ? 0 : 1;
      lastIssuer = life;
    }
  }
}
