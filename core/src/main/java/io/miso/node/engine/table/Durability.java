package io.miso.node.engine.table;

import io.miso.node.identity.HybridClock;
import io.miso.node.operation.Outcome.Refused;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sees to it that copies outlive the process, and that nobody else hears of what a crash could take back (docs/adr/0022-durability.md).
 * Thread-safe, nothing blocks.
 */
public interface Durability extends HybridClock.HighWater {

  /** Copies are in memory alone. */
  Durability NONE = new Durability() {
    @Override
    public boolean keeps() {
      return false;
    }

    @Override
    public void changed(CrdtHandle handle) {}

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

  /** Whether anything outlives the process. */
  boolean keeps();

  /** Whether functions as well hear only of what is on disk. */
  default boolean isStrict() {
    return false;
  }

  /** There is something of a copy that {@link CrdtHandle#takeUnsaved} has not taken. */
  void changed(CrdtHandle handle);

  /** Returns the number of replicas that wait for a commit. */
  default int unsaved() {
    return 0;
  }

  /** A copy is no more. */
  void dropped(CrdtHandle handle);

  /** Returns the checkpointed replicas. */
  default StoredReplicas stored() {
    return StoredReplicas.NONE;
  }

  /** A copy that did not change since it was written leaves memory: answers where it is on disk, 0 where it has to stay. */
  default long leave(CrdtHandle handle) {
    return 0;
  }

  /** What is on disk at such a place; null where the copy came back, and may be gone since. */
  default @Nullable SavedCrdt read(long place) {
    return null;
  }

  /** Runs the action, which must only send a message, once all that changed before this call is on disk. In the order of the calls. */
  void whenSaved(Runnable action);

  /**
   * Runs the action, which must only send a message, once all that changed before this call is as safe as it gets.
   *
   * @param action told whether that is as the settings want it; not so while the disk cannot be written
   */
  default void whenSafe(Consumer<Boolean> action) {
    whenSaved(() -> action.accept(true));
  }

  /** As {@link #whenSafe}, for a function, which may well come again as soon as it is answered. */
  default void whenSafeToAnswer(Consumer<Boolean> action) {
    whenSafe(action);
  }

  /** Runs an action that decides changes of several copies: either all of them survive a crash or none. */
  default void atOnce(Runnable decision) {
    decision.run();
  }

  /** Why nothing may be changed now. */
  default Optional<Refused> refusal() {
    return Optional.empty();
  }

  /** The highest time stamp of earlier lives of the node; 0 in the first. */
  default long lastStamp() {
    return 0;
  }
}
