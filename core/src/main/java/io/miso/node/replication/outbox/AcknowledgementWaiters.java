package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks callers that wait until the peer acknowledges the changes that were pending when the wait
 * began. Later changes do not extend a wait. Pure.
 */
final class AcknowledgementWaiters {
  private static final class Wait {
    private final Predicate<CrdtKey> covers;
    private final Consumer<Boolean> over;
    private final boolean isUrgent;
    private final Set<CrdtKey> unsent = new HashSet<>();
    private final Set<CrdtKey> transferring = new HashSet<>();
    private final Set<Long> unacknowledged = new HashSet<>();
    private final Set<Long> positions = new HashSet<>();

    private Wait(Predicate<CrdtKey> covers, boolean isUrgent, Consumer<Boolean> over) {
      this.isUrgent = isUrgent;
      this.covers = covers;
      this.over = over;
    }

    private boolean isOver() {
      return unsent.isEmpty()
          && transferring.isEmpty()
          && unacknowledged.isEmpty()
          && positions.isEmpty();
    }
  }

  private final List<Wait> waits = new ArrayList<>();

  boolean hasUrgent() {
    return waits.stream().anyMatch(wait -> wait.isUrgent);
  }

  int size() {
    return waits.size();
  }

  /** Returns true if an urgent wait includes queued changes of the CRDT. */
  boolean isUrgent(CrdtKey key) {
    return waits.stream().anyMatch(wait -> wait.isUrgent && wait.unsent.contains(key));
  }

  /**
   * Starts a wait.
   *
   * @param unsent the keys with queued changes
   * @param transferring the keys that are being sent in parts
   * @param batches the numbers of the batches in flight with covered changes
   * @param positions the positions of the unacknowledged log entries with covered changes
   * @param isUrgent true if a caller waits, so that the changes are neither delayed nor dropped
   * @param over receives true once everything is acknowledged, or false if the stream breaks first
   */
  void begin(
      Predicate<CrdtKey> covers,
      Collection<CrdtKey> unsent,
      Collection<CrdtKey> transferring,
      Collection<Long> batches,
      Collection<Long> positions,
      boolean isUrgent,
      Consumer<Boolean> over) {
    Wait wait = new Wait(covers, isUrgent, over);
    unsent.stream().filter(covers).forEach(wait.unsent::add);
    transferring.stream().filter(covers).forEach(wait.transferring::add);
    wait.unacknowledged.addAll(batches);
    wait.positions.addAll(positions);
    waits.add(wait);
    settle();
  }

  /** Notes that the queued changes of a CRDT were sent in a batch. */
  void shipped(CrdtKey key, long sequence) {
    for (Wait wait : waits) {
      if (wait.unsent.remove(key)) {
        wait.unacknowledged.add(sequence);
      }
    }
  }

  /**
   * Notes that the queued changes of a CRDT will not be sent.
   *
   * @param gone true if this node dropped its replica; the peer may then never get the changes, so
   *     waits for them fail
   */
  void untold(CrdtKey key, boolean gone) {
    if (gone) {
      drop(List.of(key), List.of());
    } else {
      waits.forEach(wait -> {
        wait.unsent.remove(key);
        wait.transferring.remove(key);
      });
      settle();
    }
  }

  /** Notes that the queued changes of a CRDT are being sent in parts. */
  void transferring(CrdtKey key) {
    for (Wait wait : waits) {
      if (wait.unsent.remove(key)) {
        wait.transferring.add(key);
      }
    }
  }

  /** Notes that the peer has all parts. */
  void transferred(CrdtKey key) {
    waits.forEach(wait -> wait.transferring.remove(key));
    settle();
  }

  /** Notes that a transfer in parts was queued again. */
  void requeued(CrdtKey key) {
    for (Wait wait : waits) {
      if (wait.transferring.remove(key)) {
        wait.unsent.add(key);
      }
    }
  }

  /** Notes that the contents of an unacknowledged batch were queued again. */
  void requeued(long sequence, Collection<CrdtKey> keys) {
    for (Wait wait : waits) {
      if (wait.unacknowledged.remove(sequence)) {
        keys.stream().filter(wait.covers).forEach(wait.unsent::add);
      }
    }
    settle();
  }

  void acknowledged(long sequence) {
    waits.forEach(wait -> wait.unacknowledged.remove(sequence));
    settle();
  }

  /**
   * Fails the waits for CRDTs that are no longer sent.
   *
   * @param batches the numbers of the batches in flight that contained them
   */
  void drop(Collection<CrdtKey> dropped, Collection<Long> batches) {
    List<Wait> vain = waits.stream()
        .filter(wait -> dropped.stream().anyMatch(wait.covers))
        .filter(wait -> !Collections.disjoint(wait.unsent, dropped)
            || !Collections.disjoint(wait.transferring, dropped)
            || !Collections.disjoint(wait.unacknowledged, batches))
        .toList();
    waits.removeAll(vain);
    vain.forEach(wait -> wait.over.accept(false));
  }

  /** Returns true if an urgent wait includes a log entry. */
  boolean isUrgent(long position) {
    return waits.stream().anyMatch(wait -> wait.isUrgent && wait.positions.contains(position));
  }

  /** Notes that records of a log entry are now queued by key. */
  void spilled(long position, Collection<CrdtKey> keys) {
    for (Wait wait : waits) {
      if (wait.positions.contains(position)) {
        keys.stream().filter(wait.covers).forEach(wait.unsent::add);
      }
    }
  }

  /** Notes that a log entry was acknowledged or spilled. */
  void entrySettled(long position) {
    if (!waits.isEmpty()) {
      waits.forEach(wait -> wait.positions.remove(position));
      settle();
    }
  }

  /** Fails the waits for some records of a log entry. */
  void entryFailed(long position, Collection<CrdtKey> keys) {
    List<Wait> failed = waits.stream()
        .filter(wait -> wait.positions.contains(position) && keys.stream().anyMatch(wait.covers))
        .toList();
    waits.removeAll(failed);
    failed.forEach(wait -> wait.over.accept(false));
  }

  /** Fails all waits. */
  void lost() {
    List<Wait> lost = List.copyOf(waits);
    waits.clear();
    lost.forEach(wait -> wait.over.accept(false));
  }

  /** Cancels a wait without calling its callback. */
  void stop(Consumer<Boolean> over) {
    waits.removeIf(wait -> wait.over == over);
  }

  private void settle() {
    List<Wait> over = waits.stream().filter(Wait::isOver).toList();
    waits.removeAll(over);
    over.forEach(wait -> wait.over.accept(true));
  }
}
