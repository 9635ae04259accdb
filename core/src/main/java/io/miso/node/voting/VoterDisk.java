package io.miso.node.voting;

import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.node.engine.table.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/** The voter's record in the node's storage, and the output that waits until the record is on disk. */
final class VoterDisk {
  /** Raft repeats the messages that a stalled disk makes this node drop. */
  private static final int MAX_HELD = 1_024;

  private final Durability durability;
  private final Executor actor;
  private StoredVoter current;
  private StoredVoter saved;
  private List<Runnable> held = new ArrayList<>();
  private boolean isWriting;
  private boolean hasFailed;

  VoterDisk(Durability durability, Executor actor) {
    this.durability = durability;
    this.actor = actor;
    this.current = durability.voter();
    this.saved = current;
  }

  StoredVoter current() {
    return current;
  }

  StoredVoter saved() {
    return saved;
  }

  boolean isSaved() {
    return current.getRevision() == saved.getRevision();
  }

  /** Returns true from a failed write until the record is on disk again. */
  boolean hasFailed() {
    return hasFailed || durability.refusal().isPresent();
  }

  void update(UnaryOperator<StoredVoter.Builder> change) {
    current =
        change.apply(current.toBuilder()).setRevision(current.getRevision() + 1).build();
  }

  /** Runs an action once the record, as of the next {@link #flush}, is on disk. A failed write drops the action. */
  void hold(Runnable output) {
    if (held.size() < MAX_HELD) {
      held.add(output);
    }
  }

  void flush() {
    if (isWriting) {
      return;
    }
    List<Runnable> output = held;
    held = new ArrayList<>();
    StoredVoter record = current;
    if (record.getRevision() == saved.getRevision()) {
      output.forEach(Runnable::run);
      return;
    }
    isWriting = true;
    durability.storeVoter(record);
    durability.whenSafe(isSaved -> actor.execute(() -> {
      if (isSaved) {
        written(record);
        output.forEach(Runnable::run);
      } else {
        hasFailed = true;
        held.clear();
        durability.whenSaved(() -> actor.execute(() -> written(record)));
      }
    }));
  }

  private void written(StoredVoter record) {
    saved = record;
    isWriting = false;
    hasFailed = false;
  }
}
