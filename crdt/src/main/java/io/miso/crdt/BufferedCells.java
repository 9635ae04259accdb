package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A large store whose latest writes are in a {@link CellBuffer} instead of its tries (docs/adr/0044-write-buffers.md). Reads and writes of single
 * keys use the buffer. Any other query first merges the buffer into the tries, and the next write continues from the result.
 */
final class BufferedCells extends Cells {

  // Replaced cells stay in memory until a merge. These limit their weight: absolutely, and relative
  // to the live cells.
  private static final long MAX_RETAINED_WEIGHT = 32 << 20;
  private static final int MAX_RETAINED_FACTOR = 3;

  /** The {@link CellBuffer}, until the merged {@link Cells} replace it. Threads that race store equal values. */
  private volatile Object content;

  /** The number of log entries that belong to this store. */
  private final int length;

  private final int size;
  private final int keyCount;

  /** The weight of the replaced cells that the buffer keeps alive, or an upper bound. */
  private final long retainedWeight;

  private BufferedCells(
      Cells before,
      @Nullable Live<Cell> removed,
      Live<Cell> added,
      CellBuffer buffer,
      int length,
      long retainedBefore) {
    super(before, removed, added);
    this.content = buffer;
    this.length = length;
    this.size = before.size() + (removed == null ? 1 : 0);
    this.keyCount = before.keyCount() + (removed == null ? 1 : 0);
    this.retainedWeight = retainedBefore + weight(removed);
  }

  /** Returns the result of {@link #overwrite} on a store, with a new buffer. */
  static Cells start(Cells base, long hash, @Nullable Live<Cell> removed, Live<Cell> added) {
    CellBuffer buffer = new CellBuffer(base);
    if (!buffer.log.append(0, hash, removed, added)) {
      throw new AssertionError("an empty log refused its first entry");
    }
    return new BufferedCells(base, removed, added, buffer, 1, 0);
  }

  @Override
  Cells overwrite(long hash, @Nullable Live<Cell> removed, Live<Cell> added) {
    if (content instanceof CellBuffer buffer
        && !buffer.isRead()
        && retainedWeight < Math.min(MAX_RETAINED_WEIGHT, MAX_RETAINED_FACTOR * weight())) {
      if (buffer.log.append(length, hash, removed, added)) {
        buffer.mergeAhead(length + 1);
        return new BufferedCells(this, removed, added, buffer, length + 1, retainedWeight);
      }
      CellBuffer.Compacted next = length == buffer.log.capacity() ? buffer.compacted() : null;
      if (next != null && next.buffer().log.append(next.length(), hash, removed, added)) {
        // Only replaced cells of the base remain.
        long retained = Math.min(retainedWeight, buffer.base.weight());
        return new BufferedCells(this, removed, added, next.buffer(), next.length() + 1, retained);
      }
    }
    return merged().overwrite(hash, removed, added);
  }

  @Override
  @Nullable
  Slot slot(long hash, Value key) {
    Object now = content;
    if (!(now instanceof CellBuffer buffer)) {
      return ((Cells) now).slot(hash, key);
    }
    int position = buffer.log.find(hash, key, length);
    return position < 0 ? buffer.base.slot(hash, key) : Slot.of(hash, buffer.log.cell(position));
  }

  @Override
  Cells merged() {
    Object now = content;
    if (now instanceof CellBuffer buffer) {
      now = buffer.read(length);
      content = now;
    }
    return (Cells) now;
  }

  @Override
  Dots<Live<Cell>> dotsWithoutMerging() {
    return content instanceof CellBuffer buffer ? buffer.dots(length) : dots();
  }

  @Override
  long digest() {
    return content instanceof CellBuffer buffer
        ? buffer.digest(length)
        : merged().digest();
  }

  @Override
  void forEach(Consumer<Live<Cell>> action) {
    if (!(content instanceof CellBuffer buffer)) {
      merged().forEach(action);
      return;
    }
    List<Live<Cell>> cells = new ArrayList<>(size);
    buffer.base.dots().replaceAll(buffer.log.removed(0, length), List.of()).forEach(cells::add);
    cells.addAll(buffer.log.added(0, length));
    of(cells).forEach(action);
  }

  /** If both stores have the same base, the new cells are the end of the log. */
  @Override
  @SuppressWarnings("ReferenceEquality") // each series of buffers has its own base instance
  void diff(
      Cells earlier, CausalContext seen, Consumer<Live<Cell>> removed, Consumer<Live<Cell>> added) {
    if (!(content instanceof CellBuffer buffer
        && earlier instanceof BufferedCells older
        && older.content instanceof CellBuffer olderBuffer
        && olderBuffer.base == buffer.base)) {
      super.diff(earlier, seen, removed, added);
    } else if (olderBuffer == buffer) {
      buffer.log.removed(older.length, length).forEach(removed);
      buffer.log.added(older.length, length).forEach(added);
    } else {
      // A compaction has dropped the cells that the entries replaced.
      for (Slot slot : buffer.log.slots(firstUnseen(buffer.log, seen), length)) {
        Slot before = older.slot(slot.key(), slot.name());
        if (before != null) {
          removed.accept(before.first());
        }
        added.accept(slot.first());
      }
    }
  }

  /** The log is in the order of the writes, so the entries in an earlier context are a prefix. */
  private int firstUnseen(CellLog log, CausalContext seen) {
    int low = 0;
    int high = length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (seen.contains(log.cell(middle).dot())) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns a position for {@link #prefetchRoot}. */
  int guess(long hash) {
    return content instanceof CellBuffer buffer ? buffer.log.guess(hash) : -1;
  }

  /** Returns the buffered cell at a position, or the root of the key index if the position is negative. */
  @Nullable
  Object prefetchRoot(int position) {
    Object now = content;
    if (now instanceof CellBuffer buffer) {
      return position < 0 ? buffer.base.indexRoot() : buffer.log.cell(position);
    }
    return ((Cells) now).indexRoot();
  }

  @Override
  boolean hasSortedIndex() {
    return content instanceof Cells cells && cells.hasSortedIndex();
  }

  @Override
  int size() {
    return size;
  }

  @Override
  int keyCount() {
    return keyCount;
  }
}
