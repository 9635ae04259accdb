package io.miso.node.simulation.fleet;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes counters with a TTL, and renews some on other nodes. No node may show one after its latest deadline, and all must expire everywhere. */
final class Expiry implements Activity {
  private static final int MAX_TTL_MS = 20_000;

  private final Fleet fleet;
  private final Placement placement;

  /** The latest deadline that any node has set. */
  private final Map<CrdtKey, Long> sessions = new LinkedHashMap<>();

  private final Map<ObjectKey, List<CrdtKey>> byObject = new HashMap<>();

  Expiry(Fleet fleet, Placement placement) {
    this.fleet = fleet;
    this.placement = placement;
  }

  @Override
  public void step(Node node, ObjectKey object) {
    List<CrdtKey> keys = byObject.computeIfAbsent(object, same -> new ArrayList<>());
    if (keys.isEmpty() || fleet.random.nextInt(3) == 0) {
      keys.add(fleet.layout.key(object, "session-" + sessions.size(), CrdtType.PNCOUNTER));
      write(node, keys.get(keys.size() - 1));
    } else if (fleet.random.nextBoolean()) {
      write(node, fleet.anyOf(keys));
    } else {
      CrdtKey key = fleet.anyOf(keys);
      long beganMs = node.timeOfDayMs();
      node.call(all -> all.read(key), outcome -> {
        if (outcome instanceof Outcome.Done done) {
          check(node.machine, key, done.state(), beganMs);
        }
      });
    }
  }

  private void write(Node node, CrdtKey key) {
    long deadlineMs = node.timeOfDayMs() + 1 + fleet.random.nextInt(MAX_TTL_MS);
    sessions.merge(key, deadlineMs, Math::max);
    node.write(
        key,
        new Update.Lasting(new Update.CounterAdd(1), new Update.Expire(deadlineMs, false)),
        () -> fleet.count("writes with a TTL"));
  }

  @Override
  public void published(Machine machine, CrdtKey key, Published state) {
    Node node = machine.node();
    if (node != null && sessions.containsKey(key)) {
      long nowMs = node.timeOfDayMs();
      check(machine, key, state.at(nowMs), nowMs);
    }
  }

  private void check(Machine machine, CrdtKey key, Crdt<?> shown, long nowMs) {
    long lateMs = nowMs - requireNonNull(sessions.get(key));
    if (lateMs > 0 && shown.isLive()) {
      fleet.fail("{} shows {} {} ms after its last deadline", machine, key, lateMs);
    }
  }

  @Override
  public Stream<String> unsettled() {
    return sessions.keySet().stream()
        .flatMap(key -> placement.machines(Layout.object(key)).stream()
            .filter(machine ->
                machine.state(key).at(machine.running().timeOfDayMs()).isLive())
            .map(machine -> key + " has not expired on " + machine));
  }
}
