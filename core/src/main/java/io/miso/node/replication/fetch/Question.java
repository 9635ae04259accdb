package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.DeletionQuestion;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.operation.ObjectKey;
import org.jspecify.annotations.Nullable;

/** A name that one peer is asked about. Exactly one of {@link #answered} and {@link #unanswered} follows. */
public interface Question {
  ObjectKey object();

  /** Returns the name, or the empty string for the whole object. */
  String name();

  /** Returns null unless the question belongs to a fetch of deletions. */
  default @Nullable DeletionQuestion deletions() {
    return null;
  }

  /** Takes the ids in an answer to {@link #deletions}, before {@link #answered}. */
  default void found(Deletions deletions) {}

  /** Reports the peer's answer, after its states were joined. */
  void answered(boolean complete);

  /** Reports that the peer will not answer. */
  void unanswered();

  /** Reports that the peer has responded, and sends its answer later. */
  default void deferred() {}

  /** Returns true while a caller waits for the answer, with a deadline of its own. */
  default boolean isAwaited() {
    return false;
  }

  /** Returns true if the question need not be sent any more. */
  default boolean isObsolete() {
    return false;
  }
}
