package io.miso.node.engine.read;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.TooLargeException;
import io.miso.crdt.page.PageLimits;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.Watched.Since;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Produces the updates for a client that watches a large set or map: first the contents in order,
 * then the changes. It always reads the latest state, so a slow client retains no old state. An
 * item that changes after it was sent is sent again.
 *
 * <p>Used by one thread at a time.
 *
 * @param <N> the sorted items: the elements of a set, or the fields of a map
 */
public abstract class DifferenceCursor<N extends Comparable<? super N>> {

  /** With more pending changes than this, the whole contents are sent again. */
  private static final int MOST_CHANGED = 20_000;

  /** The same for their weight. */
  private static final long MAX_CHANGED_WEIGHT = PageLimits.DECODED_BYTES / 8;

  private final NavigableSet<N> changed = new TreeSet<>();
  private long changedWeight;
  private boolean isBegun;

  /** True once the ordered scan is complete. */
  private boolean isAllTold;

  /**
   * The item at which the ordered scan continues; null before the scan starts and after it ends.
   */
  private @Nullable N rest;

  DifferenceCursor() {}

  /** Returns a cursor for the states of a type, which has produced nothing yet. */
  public static DifferenceCursor<?> of(CrdtType type) {
    return TypeViews.listed(type) == CrdtType.OR_MAP ? new MapCursor() : new SetCursor();
  }

  /** Visits the items that may differ between two states. */
  abstract void forEachChanged(Crdt<?> before, Crdt<?> after, Consumer<N> action);

  abstract long weight(N item);

  /** Returns all items in order, possibly including some that are invisible to readers. */
  abstract List<N> ordered(Crdt<?> state);

  /** Returns true if the item is visible to readers. */
  abstract boolean shows(Crdt<?> state, N name);

  /** Adds the item's current value if the sink has room; otherwise returns false. */
  abstract boolean add(DifferenceSink sink, Crdt<?> state, N name);

  /** Passes on what the client lacks, until the sink is full. */
  public void next(Since now, DifferenceSink sink) {
    Crdt<?> before = now.before();

    if (!isBegun || before == null || !collectChanges(before, now.state())) {
      begin();
      sink.begin();
    }
    while (!changed.isEmpty() && add(sink, now.state(), changed.first())) {
      changedWeight -= weight(changed.first());
      changed.pollFirst();
    }
    if (changed.isEmpty() && !isAllTold) {
      rest = addInOrder(sink, now.state());
      isAllTold = rest == null;
    }
  }

  /** Adds to the pending changes. Returns false as soon as there are too many, or if the earlier state has lost a page. */
  private boolean collectChanges(Crdt<?> before, Crdt<?> after) {
    try {
      forEachChanged(before, after, this::addChange);
      return true;
    } catch (TooLargeException | UnavailableException e) {
      return false;
    }
  }

  private void addChange(N item) {
    if (isTold(item) && changed.add(item)) {
      changedWeight += weight(item);
      if (changed.size() > MOST_CHANGED || changedWeight > MAX_CHANGED_WEIGHT) {
        throw new TooLargeException();
      }
    }
  }

  /** Returns true if there is more to send for the last state examined. */
  public boolean isUnfinished() {
    return !isAllTold || !changed.isEmpty();
  }

  private void begin() {
    isBegun = true;
    isAllTold = false;
    rest = null;
    changed.clear();
    changedWeight = 0;
  }

  /** Makes the next part start from the beginning, because the client has lost the earlier ones. */
  public void reset() {
    isBegun = false;
  }

  private boolean isTold(N name) {
    return isAllTold || (rest != null && name.compareTo(rest) < 0);
  }

  /** Continues the ordered scan. Returns the first item that did not fit, or null at the end. */
  private @Nullable N addInOrder(DifferenceSink sink, Crdt<?> state) {
    List<N> all = ordered(state);
    int place = rest == null ? 0 : Collections.binarySearch(all, rest);
    for (N next : all.subList(place < 0 ? -place - 1 : place, all.size())) {
      if (shows(state, next) && !add(sink, state, next)) {
        return next;
      }
    }
    return null;
  }
}
