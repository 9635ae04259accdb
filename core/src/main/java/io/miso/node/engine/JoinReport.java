package io.miso.node.engine;

import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.operation.CrdtKey;
import java.util.function.Consumer;

/**
 * Receives the exceptional results of joining a peer's states, on any event loop.
 *
 * @param damaged receives the key of each state that was not joined because its name is damaged
 * @param tombstone receives each state after whose join the replica is a tombstone
 */
public record JoinReport(Consumer<CrdtKey> damaged, Consumer<Incoming> tombstone) {
  static final JoinReport NONE = new JoinReport(key -> {}, state -> {});
}
