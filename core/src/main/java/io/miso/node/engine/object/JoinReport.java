package io.miso.node.engine.object;

import io.miso.node.engine.table.LocalChange;
import io.miso.node.operation.CrdtKey;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Receives the results of joining a peer's states, on any event loop.
 *
 * @param damaged receives the key of each state that was not joined because its name is damaged, or because of a bug
 * @param changed receives each state that changed its replica, without the writes that the replica had removed; null if the caller forwards nothing
 * @param conflicted receives the state of each {@link io.miso.crdt.ExpiryConflict} that changed a replica
 * @param revivals null if no peer has sent the states
 */
public record JoinReport(
    Consumer<CrdtKey> damaged,
    @Nullable Consumer<LocalChange> changed,
    Consumer<LocalChange> conflicted,
    @Nullable Revivals revivals) {
  public static final JoinReport NONE = new JoinReport(key -> {}, null, change -> {}, null);

  /**
   * Receives the removals that a peer has confirmed and lost. It has then taken the removed writes from a recovered node, and other nodes may have done so too.
   *
   * @param confirmed returns up to which number the peer has confirmed this node's removals in a function
   * @param removals receives a state that removes the writes again
   */
  public record Revivals(ToLongFunction<String> confirmed, Consumer<LocalChange> removals) {}
}
