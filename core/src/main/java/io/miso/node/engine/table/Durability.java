package io.miso.node.engine.table;

import io.miso.grpc.replication.v1.FeedItem;
import io.miso.grpc.replication.v1.StoredTriggers;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.storage.v1.StoredHistory;
import io.miso.grpc.storage.v1.StoredPositions;
import io.miso.node.identity.HybridClock;
import io.miso.node.operation.Outcome.Refused;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Persists replicas, and keeps peers from seeing changes that a crash could undo
 * (docs/adr/0022-durability.md). Thread-safe and non-blocking.
 */
public interface Durability extends HybridClock.HighWater {

  /** For a node without storage. */
  Durability NONE = new Durability() {
    @Override
    public boolean keeps() {
      return false;
    }

    @Override
    public void changed(QueuedChange change) {}

    @Override
    public void dropped(CrdtHandle handle) {}

    @Override
    public void whenSaved(Runnable action) {
      action.run();
    }

    @Override
    public long reserve(long stamp) {
      return IN_MEMORY.reserve(stamp);
    }
  };

  /** Returns false if the node has no storage. */
  boolean keeps();

  /** Returns true if callers, like peers, may see only what is on disk. */
  default boolean isStrict() {
    return false;
  }

  /** Adds a replica to the open commit. */
  void changed(QueuedChange change);

  /** Returns the number of replicas that wait for a commit, or a very large number while checkpoints lag behind. */
  default int unsaved() {
    return 0;
  }

  /** Reports a large change, which makes the next commit larger by about this many bytes. */
  default void addUnsavedBytes(long bytes) {}

  /** Returns the size of the large changes that wait for a commit. */
  default long unsavedBytes() {
    return 0;
  }

  /** Returns true if changes to paged collections outrun their checkpoints. */
  default boolean hasTooManyUnsavedPages() {
    return false;
  }

  /** Reports that a replica was dropped, and will not change again. */
  void dropped(CrdtHandle handle);

  /** Returns the number of the last commit with a change. Every later change gets a higher one. */
  default long lastNumber() {
    return 0;
  }

  /** Returns the node's positions in the logs of other nodes. */
  default StoredPositions positions() {
    return StoredPositions.getDefaultInstance();
  }

  /** Has the next commit read the positions from the source, and store them. */
  default void storePositions(Supplier<StoredPositions> source) {}

  /** Returns the history of the node's starts, and of its neighbours'. */
  default StoredHistory history() {
    return StoredHistory.getDefaultInstance();
  }

  /** Has the next commit read the history from the source, and store it. */
  default void storeHistory(Supplier<StoredHistory> source) {}

  /** Returns the node's state as a voter. */
  default StoredVoter voter() {
    return StoredVoter.getDefaultInstance();
  }

  /** Has the next commit store the node's state as a voter. */
  default void storeVoter(StoredVoter state) {}

  default StoredTriggers triggers() {
    return StoredTriggers.getDefaultInstance();
  }

  /** Has the next commit store the node's triggers. */
  default void storeTriggers(StoredTriggers state) {}

  /** Returns the stored positions of the functions with failover. Without storage, each call returns a new, empty table. */
  default OrderedCopies orderedCopies() {
    return new OrderedCopies(() -> {});
  }

  /** Reads some consecutive commits of a function with failover from the disk. Returns none if the first is not stored. */
  default List<FeedItem> commitsAfter(String function, long sequence) {
    return List.of();
  }

  /** Returns the checkpointed replicas. */
  default StoredReplicas stored() {
    return StoredReplicas.NONE;
  }

  /** Runs the action, which must only send a message, once all earlier changes are on disk. Actions run in the order of the calls. */
  void whenSaved(Runnable action);

  /**
   * Runs the action, which must only send a message, once a commit of all earlier changes has been attempted.
   *
   * @param action receives false if the disk cannot be written
   */
  default void whenSafe(Consumer<Boolean> action) {
    whenSaved(() -> action.accept(true));
  }

  /** Like {@link #whenSafe}, for an action that can wait some milliseconds to share a commit. */
  default void whenSafeShortly(Consumer<Boolean> action) {
    whenSafe(action);
  }

  /** Notes that a peer's scan is arriving, which takes precedence over checkpoints. */
  default void expectBurst() {}

  /** Starts the commit that {@link #whenSaved} waits for at most this long after the previous one. */
  default void commitEvery(Duration interval) {}

  /** Like {@link #whenSafe}, for a caller, who is likely to call again after the response. */
  default void whenSafeToAnswer(Consumer<Boolean> action) {
    whenSafe(action);
  }

  /** Runs an action that changes several replicas: either all of them survive a crash or none. */
  default void atOnce(Runnable decision) {
    decision.run();
  }

  /** Returns why no write is accepted now. */
  default Optional<Refused> refusal() {
    return Optional.empty();
  }

  /** Returns true if damage has cost data that storage cannot name. Any CRDT may then be missing or out of date. */
  default boolean isIncomplete() {
    return false;
  }

  /** Reports that peers have supplied everything that storage may have lost. */
  default void setComplete() {}

  /**
   * Returns the highest timestamp from before this node identity or start, or 0 if there is none.
   */
  default long lastStamp() {
    return 0;
  }
}
