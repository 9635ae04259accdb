package io.miso.node.operation;

import io.miso.crdt.Crdt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A watch, for a single reader. It tracks which CRDTs changed since the reader last took them, and
 * reads each state when it is taken. It keeps one mark per CRDT, however often the CRDT changes.
 * Only {@link #close} may be called by another thread.
 */
public interface Watched extends AutoCloseable {

  /**
   * A CRDT that changed, and its latest state.
   *
   * @param state null if the CRDT has no content
   * @param since supplies the states for computing the changes since its previous call
   */
  record Seen(CrdtKey key, @Nullable Crdt<?> state, Supplier<Since> since) {

    /**
     * Creates an event without a previous state, so a reader that follows changes starts afresh.
     */
    public Seen(CrdtKey key, @Nullable Crdt<?> state) {
      this(key, state, () -> new Since(null, state == null ? key.type().empty() : state));
    }
  }

  /**
   * The latest state, and the state to compare it with.
   *
   * @param before null the first time, or if too many changes arrived to keep the previous state;
   *     the reader then starts afresh
   */
  record Since(@Nullable Crdt<?> before, Crdt<?> state) {}

  /**
   * Takes the next CRDT that changed or that existed when the watch started.
   *
   * @return null if there is none; the reader is then notified of the next one
   */
  @Nullable
  Seen take();

  /** Returns whether all CRDTs that existed when the watch started have been taken. */
  boolean isComplete();

  /**
   * Returns why the watch ended, or null while it is active. The reader is notified of the end as
   * of a change.
   */
  @Nullable
  Throwable failure();

  /** Ends the watch. */
  @Override
  void close();
}
