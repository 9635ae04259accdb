package io.miso.node.failover;

import io.miso.grpc.replication.v1.FailoverMessage;
import io.miso.node.primary.PeerLink;
import java.util.List;
import java.util.Optional;

/**
 * A node's behaviour for a function with failover in one epoch. A new epoch begins with {@link Following}, {@link Activating} or {@link Ending}. Within an epoch,
 * {@link Activating} leads to {@link Leading}, and back only if the copy proves to be outdated.
 */
sealed interface FailoverState permits Following, Activating, Leading, Ending {
  /** Takes the steps that are possible now. */
  void advance();

  /** Returns why the function's commands cannot run now. */
  Optional<String> obstacle();

  /** Returns the time before which only an event makes a step possible, provided that there is no obstacle. It is in the past while work is in progress. */
  default long restsUntilMs() {
    return 0;
  }

  /** Handles a message of this epoch. */
  default void received(FailoverMessage message, PeerLink from) {}

  /** Returns the names of the nodes that could replace the standby at once. */
  default List<String> candidates() {
    return List.of();
  }
}
