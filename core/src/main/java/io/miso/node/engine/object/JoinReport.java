package io.miso.node.engine.object;

import io.miso.node.engine.table.LocalChange;
import io.miso.node.operation.CrdtKey;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the results of joining a peer's states, on any event loop.
 *
 * @param damaged receives the key of each state that was not joined because its name is damaged, or because of a bug
 * @param changed receives each state that changed its replica, without the writes that the replica had removed; null if the caller forwards nothing
 * @param conflicted receives the state of each {@link io.miso.crdt.ExpiryConflict} that changed a replica
 */
public record JoinReport(
    Consumer<CrdtKey> damaged,
    @Nullable Consumer<LocalChange> changed,
    Consumer<LocalChange> conflicted) {
  public static final JoinReport NONE = new JoinReport(key -> {}, null, change -> {});
}
