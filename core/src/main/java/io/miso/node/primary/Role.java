package io.miso.node.primary;

import io.miso.grpc.replication.v1.PrimaryMessage;
import java.util.List;
import java.util.function.Consumer;

/**
 * This node's part in serving one function. It publishes the function's {@link Route}. Only the actor of the {@link PrimaryCore} calls it.
 *
 * <p>The {@code outcome} of a change runs once, with the reason of its failure or with the empty string.
 */
public interface Role {

  /** Returns the latest assignment that peers may learn. */
  Assignment assignment();

  /** Takes note of the assignment that every message of a peer carries. */
  void heard(Assignment theirs, PeerLink from);

  /** Handles a message of a peer that has the same assignment. */
  void handle(PrimaryMessage message, PeerLink from);

  /** Takes the steps that are possible now, and publishes the route. */
  void advance();

  /** Returns true if this node is the primary, and has not begun to serve. */
  boolean isStarting();

  /** Returns true if this node serves, or has paused for a move that can still fail. */
  boolean isServing();

  /** Returns true if this node is executing a change. */
  boolean isChanging();

  /** Returns true if this node is about to serve, without the help of an operator. */
  boolean isArriving();

  /** Returns true if this node is a standby that stops, and a peer is about to take its place. */
  default boolean isBeingReplaced() {
    return false;
  }

  /** Returns the names of the peers that can take over at once, the fastest first. */
  default List<String> preferredSuccessors() {
    return List.of();
  }

  /** Hands the function to a peer. The role must be serving and not changing. */
  void moveTo(PeerLink successor, long deadlineMs, Consumer<String> outcome);

  /** Makes this node the primary. The outcome follows once it serves. */
  void claim(boolean isForced, Consumer<String> outcome);

  /** Removes the primary. */
  void remove(boolean isForced, Consumer<String> outcome);

  /** Stops serving, because this node's data directory may be an old copy. */
  void restart();

  /** Returns a message that carries the assignment. */
  default PrimaryMessage.Builder message(PrimaryMessage.Kind kind) {
    return PrimaryMessage.newBuilder().setKind(kind).setAssignment(assignment().encode());
  }
}
