package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one peer has not acknowledged, in order, and the callers that wait for it. A wait ends once no element up to its position has a key that it
 * covers, so later changes do not extend it. Callbacks run only in {@link #await} and {@link #endWaits}. Pure.
 */
final class Backlog {
  private static final class Wait {
    private final Predicate<CrdtKey> covers;
    private final long position;
    private final boolean isUrgent;
    private final Consumer<Boolean> over;

    /** The first element that the wait needs, or null if there is none. The search for the next one starts here. */
    private @Nullable Queued first;

    private boolean hasFailed;

    private Wait(
        Predicate<CrdtKey> covers, long position, boolean isUrgent, Consumer<Boolean> over) {
      this.covers = covers;
      this.position = position;
      this.isUrgent = isUrgent;
      this.over = over;
    }

    private boolean needs(Queued queued, Collection<CrdtKey> keys) {
      return queued.position <= position && keys.stream().anyMatch(covers);
    }

    private void findFirst(Collection<Queued> candidates) {
      first = null;
      for (Queued each : candidates) {
        if (each.position > position) {
          return;
        }
        if (needs(each, each.keys())) {
          first = each;
          return;
        }
      }
    }

    private boolean isOver() {
      return hasFailed || first == null;
    }
  }

  private final NavigableSet<Queued> elements = new TreeSet<>(Queued.ORDER);
  private final List<Wait> waits = new ArrayList<>();
  private long lastPosition;
  private long lastId;

  /** Returns a position that no current wait includes. */
  long nextPosition() {
    return ++lastPosition;
  }

  void add(Queued queued) {
    assert queued.id == 0 && queued.position <= lastPosition : "not a new element";
    queued.id = ++lastId;
    elements.add(queued);
    for (Wait wait : waits) {
      if (wait.first != null
          && queued.position < wait.first.position
          && wait.needs(queued, queued.keys())) {
        wait.first = queued;
      }
    }
  }

  /** Removes an element that is acknowledged, replaced or lost. */
  void remove(Queued queued) {
    queued.isSettled = true;
    elements.remove(queued);
  }

  /** Fails the waits for some keys of an element, which the peer will not get. */
  void fail(Queued queued, Collection<CrdtKey> keys) {
    waits.forEach(wait -> wait.hasFailed |= wait.needs(queued, keys));
  }

  void failAll() {
    waits.forEach(wait -> wait.hasFailed = true);
  }

  /** Returns a view, in order. */
  Collection<Queued> elements() {
    return elements;
  }

  /** See {@link Outbox#whenAcknowledged(Predicate, boolean, Consumer)}. */
  void await(Predicate<CrdtKey> covers, boolean isUrgent, Consumer<Boolean> over) {
    Wait wait = new Wait(covers, lastPosition, isUrgent, over);
    wait.findFirst(elements);
    if (wait.isOver()) {
      over.accept(true);
    } else {
      waits.add(wait);
    }
  }

  /** Runs the callbacks of the waits that have succeeded or failed. */
  void endWaits() {
    if (waits.isEmpty()) {
      return;
    }
    for (Wait wait : waits) {
      if (wait.first != null && wait.first.isSettled) {
        wait.findFirst(elements.tailSet(wait.first));
      }
    }
    List<Wait> ended = waits.stream().filter(Wait::isOver).toList();
    waits.removeIf(Wait::isOver);
    ended.forEach(wait -> wait.over.accept(!wait.hasFailed));
  }

  /** Cancels a wait without calling its callback. */
  @SuppressWarnings("ReferenceEquality") // the callback identifies the wait
  void stopWaiting(Consumer<Boolean> over) {
    waits.removeIf(wait -> wait.over == over);
  }

  boolean hasUrgentWait() {
    return waits.stream().anyMatch(wait -> wait.isUrgent);
  }

  /** Returns true if an urgent wait needs the element. */
  boolean isUrgent(Queued queued) {
    return waits.stream().anyMatch(wait -> wait.isUrgent && wait.needs(queued, queued.keys()));
  }

  int waits() {
    return waits.size();
  }
}
