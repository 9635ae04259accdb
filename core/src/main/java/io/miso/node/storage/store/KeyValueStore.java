package io.miso.node.storage.store;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A durable map whose keys are ordered as unsigned bytes. Keys are not empty; values may be. Neither the caller nor the store modifies an array
 * after passing it to the other.
 *
 * <p><b>Threads.</b> Any thread may read, write, take a snapshot or close at any time. One thread at a time calls {@link #salvage} and {@link
 * #clearLoss}. Only {@link #mayContain} and {@link #loss} never block. Interrupts do no harm. A closed store throws {@link IOException}.
 *
 * <p><b>Damage.</b> A call that meets damaged data throws {@link DamageException}; other keys stay readable. The caller then calls {@link
 * #salvage}. A store that is too damaged to open salvages itself, so check {@link #loss} after opening.
 */
public interface KeyValueStore extends AutoCloseable {

  /** The keys for short-lived entries. They behave like all others, but cost fewer disk writes if they are added and deleted in ascending order. */
  KeyRange QUEUE = KeyRange.prefix(new byte[] {0x01});

  /** Receives the entries of a scan. It may read from the store, but must not write to it, salvage it or close it. */
  @FunctionalInterface
  interface Visitor {
    /** Returns whether the scan continues. */
    boolean visit(byte[] key, byte[] value) throws IOException;
  }

  /** Returns the value of a key, or null if the key is absent. */
  byte @Nullable [] get(byte[] key) throws IOException;

  /**
   * Returns false only if {@link #get} would return null for exactly this key. Never reads the disk, waits or throws, so an event loop may call it.
   * With RocksDB about 1% of absent keys return true, and more just after a start. The pure-Java store always returns true.
   */
  boolean mayContain(byte[] key);

  /**
   * Visits the entries of a range in ascending order. The scan sees each batch completely or not at all. Keep scans short, because they delay
   * {@link #close}, {@link #salvage} and, in some stores, writes: stop, and continue with {@link KeyRange#after}.
   *
   * @throws DamageException if the scan reaches damaged data; the entries visited before are sound and have no gaps
   */
  void scan(KeyRange range, Visitor visitor) throws IOException;

  /** Estimates the space of some ranges. A store with files does not read the entries, and may include deleted ones. */
  default long estimateBytes(List<KeyRange> ranges) throws IOException {
    long[] bytes = {0};
    for (KeyRange range : ranges) {
      scan(range, (key, value) -> {
        bytes[0] += key.length + value.length;
        return true;
      });
    }
    return bytes[0];
  }

  /**
   * Applies a batch atomically, and returns when it would survive a power loss. The store writes nothing between batches, apart from finishing the
   * background work that they caused.
   *
   * @throws DamageException if the store accepts no writes until it is salvaged
   * @throws IOException if the disk is full or fails. The batch may still take effect, completely and before any later batch, even if reads do not
   *     show it yet. Reads keep working, and a later write succeeds once the cause is gone.
   */
  void write(Batch batch) throws IOException;

  /** Reports that much data was deleted, so that the store frees its space without the usual pause. Never waits. */
  default void reclaimSoon() {}

  /**
   * Checks all data and removes unreadable entries. Keeps the damaged files in a separate directory. Takes time in proportion to the size of the store; other calls may
   * wait meanwhile. It can be killed or repeated at any point.
   *
   * @return the new value of {@link #loss}
   */
  Loss salvage() throws IOException;

  /**
   * Returns everything that salvaging has lost since {@link #clearLoss}, including before a restart.
   *
   * <p>Reads within a lost range succeed and return whatever is left. A loss appears here before any read can show it. A reader that must not mistake
   * a lost key for an absent one therefore reads first and checks the loss afterwards.
   */
  Loss loss();

  /** Durably resets {@link #loss}. Call it once the loss is repaired or recorded elsewhere. */
  void clearLoss() throws IOException;

  /**
   * Takes a snapshot with all batches up to some point during the call, and with the {@link #loss}. Verifying it takes time in proportion to the size
   * of the store, while reads and writes continue.
   */
  Snapshot snapshot() throws IOException;

  /** Waits for calls in progress and releases the store. Never throws, and may be repeated. */
  @Override
  void close();
}
