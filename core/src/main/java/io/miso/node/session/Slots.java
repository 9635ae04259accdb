package io.miso.node.session;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.StepResult;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The latest write in each slot of a session with a sequence. It outlives the session's streams, so
 * that a resent write gets the results of the first attempt. The {@link Session}'s lock protects it.
 */
final class Slots {

  /**
   * A group of writes that was passed to the engine.
   *
   * @param onDisk the record that the CRDT keeps for a restart; null if the node keeps none
   */
  record Write(
      long first,
      int count,
      CompletionStage<List<StepResult>> results,
      CrdtKey key,
      @Nullable SessionRequest onDisk) {}

  private @Nullable Write[] writes = new Write[0];
  private long last;

  /** Returns the highest number of any write. */
  long last() {
    return last;
  }

  @Nullable
  Write get(int slot) {
    return slot < writes.length ? writes[slot] : null;
  }

  void put(int slot, Write write) {
    if (slot >= writes.length) {
      writes = Arrays.copyOf(writes, Math.max(slot + 1, 2 * writes.length));
    }
    writes[slot] = write;
    last = write.first() + write.count() - 1;
  }

  /** Empties a slot, and passes its record on disk to a consumer. */
  void release(int slot, BiConsumer<CrdtKey, SessionRequest> confirmed) {
    Write write = get(slot);
    if (write != null) {
      writes[slot] = null;
      if (write.onDisk() != null) {
        confirmed.accept(write.key(), write.onDisk());
      }
    }
  }

  /** Releases the slots whose operations have numbers up to this one. */
  void releaseUpTo(long number, BiConsumer<CrdtKey, SessionRequest> confirmed) {
    for (int slot = 0; slot < writes.length; slot++) {
      Write write = writes[slot];
      if (write != null && write.first() + write.count() - 1 <= number) {
        release(slot, confirmed);
      }
    }
  }
}
