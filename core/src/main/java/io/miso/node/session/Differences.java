package io.miso.node.session;

import io.miso.crdt.Crdt;
import io.miso.crdt.TooLargeException;
import io.miso.crdt.page.PageLimits;
import io.miso.grpc.session.v1.Difference;
import io.miso.node.operation.Watched.Since;
import io.miso.node.session.frame.FrameRoom;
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
 * <p>Used by one thread at a time. Slow work, such as sorting a large set, runs off the stream's
 * thread.
 *
 * @param <N> the sorted items: the elements of a set, or the fields of a map
 */
abstract class Differences<N extends Comparable<? super N>> {

  /** With more pending changes than this, the whole contents are sent again. */
  private static final int MOST_CHANGED = 20_000;

  /** The same for their weight. */
  private static final long MAX_CHANGED_WEIGHT = PageLimits.DECODED_BYTES / 8;

  /** The encoding overhead of an element or field. */
  static final int ITEM_BYTES = 6;

  private final NavigableSet<N> changed = new TreeSet<>();
  private long changedWeight;
  private boolean isBegun;

  /** True once the ordered scan is complete. */
  private boolean isAllTold;

  /**
   * The item at which the ordered scan continues; null before the scan starts and after it ends.
   */
  private @Nullable N rest;

  private int bytes;

  /** Visits the items that may differ between two states. */
  abstract void forEachChanged(Crdt<?> before, Crdt<?> after, Consumer<N> action);

  abstract long weight(N item);

  /** Returns all items in order, possibly including some that are invisible to readers. */
  abstract List<N> ordered(Crdt<?> state);

  /** Returns true if the item is visible to readers. */
  abstract boolean shows(Crdt<?> state, N name);

  /** Adds the item's current value if {@link #hasRoom} allows it; otherwise returns false. */
  abstract boolean add(Difference.Builder told, Crdt<?> state, N name);

  /**
   * Returns true if the previous part ended inside a field, which {@link #restOfField} continues.
   */
  boolean isInsideField() {
    return false;
  }

  /** Returns the next part of the unfinished field. */
  Difference restOfField() {
    return Difference.getDefaultInstance();
  }

  /** Returns the next part of the data that the client lacks. It may be empty. */
  Difference next(Since now) {
    Difference.Builder told = Difference.newBuilder();
    Crdt<?> before = now.before();
    bytes = 0;
    if (!isBegun || before == null || !collectChanges(before, now.state())) {
      begin();
      told.setBeginning(true);
    }
    while (!changed.isEmpty() && add(told, now.state(), changed.first())) {
      changedWeight -= weight(changed.first());
      changed.pollFirst();
    }
    if (changed.isEmpty() && !isAllTold) {
      rest = addInOrder(told, now.state());
      isAllTold = rest == null;
    }
    return told.build();
  }

  /** Adds to the pending changes. Returns false as soon as there are too many. */
  private boolean collectChanges(Crdt<?> before, Crdt<?> after) {
    try {
      forEachChanged(before, after, this::addChange);
      return true;
    } catch (TooLargeException e) {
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
  boolean isUnfinished() {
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
  void reset() {
    isBegun = false;
  }

  private boolean isTold(N name) {
    return isAllTold || (rest != null && name.compareTo(rest) < 0);
  }

  /** Continues the ordered scan. Returns the first item that did not fit, or null at the end. */
  private @Nullable N addInOrder(Difference.Builder told, Crdt<?> state) {
    List<N> all = ordered(state);
    int place = rest == null ? 0 : Collections.binarySearch(all, rest);
    for (N next : all.subList(place < 0 ? -place - 1 : place, all.size())) {
      if (shows(state, next) && !add(told, state, next)) {
        return next;
      }
    }
    return null;
  }

  /**
   * Reserves bytes in this part, and returns false if they do not fit. An item larger than a part
   * gets a part of its own.
   */
  final boolean hasRoom(int more) {
    if (bytes > 0 && bytes + more > FrameRoom.FULL_BYTES) {
      return false;
    }
    bytes += more;
    return true;
  }
}
