package io.miso.node.operation;

import io.miso.node.operation.SyncResult.NodeInfo;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Holds back an output that shows a function's data, until a failure can no longer undo that data.
 * Thread-safe and non-blocking.
 */
@FunctionalInterface
public interface ReplyGate {

  /**
   * Runs the action once callers may see all changes that were made before this call. Actions run in
   * the order of the calls, on any thread, and must only send a message.
   *
   * @param action receives false if the changes may be lost, so that the output must be discarded
   */
  void whenAnswerable(Consumer<Boolean> action);

  /** Returns the other node that has a change on its disk when the gate opens. */
  default Optional<NodeInfo> standby() {
    return Optional.empty();
  }
}
