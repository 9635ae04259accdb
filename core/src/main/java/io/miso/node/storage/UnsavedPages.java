package io.miso.node.storage;

import io.miso.crdt.PagedState;
import io.miso.crdt.page.PageLimits;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The heap that checkpoints of one life's paged replicas would free. Only the thread that commits changes it. */
final class UnsavedPages {
  private final Map<CrdtHandle, Long> bytes = new LinkedHashMap<>();
  private volatile long total;

  /** Counts a replica's latest durable state. */
  void update(CrdtHandle replica, Published state) {
    remove(replica);
    if (state.isPaged()) {
      long heap = PagedState.heapBytes(state.transientState());
      bytes.put(replica, heap);
      add(heap);
    }
  }

  void remove(CrdtHandle replica) {
    Long before = bytes.isEmpty() ? null : bytes.remove(replica);
    if (before != null) {
      add(-before);
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // there is one writer
  private void add(long change) {
    total += change;
  }

  boolean needCheckpoint() {
    return total > PageLimits.UNSAVED_BYTES;
  }

  /** Returns true if writes to paged replicas should wait. Thread-safe. */
  boolean areOverdue() {
    return total > (PageLimits.UNSAVED_BYTES + PageLimits.SPILL_BYTES) / 2;
  }

  /** Returns true if commits have to wait, which also holds back peers. */
  boolean areOverfull() {
    return total > PageLimits.SPILL_BYTES;
  }

  /** Returns the largest replica that passes a test, or else the largest of all. There must be a replica. */
  CrdtHandle largest(Predicate<CrdtHandle> isPreferred) {
    return Collections.max(
            bytes.entrySet(),
            Comparator.comparing(
                    (Map.Entry<CrdtHandle, Long> each) -> isPreferred.test(each.getKey()))
                .thenComparing(Map.Entry::getValue))
        .getKey();
  }
}
