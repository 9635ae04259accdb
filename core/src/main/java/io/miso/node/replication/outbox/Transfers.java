package io.miso.node.replication.outbox;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.outbox.Packing.Outgoing.Item;
import io.miso.node.replication.outbox.Packing.Outgoing.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends states and deltas that are too large for one item of a batch. For a full state, the peer is
 * first asked for a summary and gets only the difference. Both are split into parts, each a valid
 * delta, from one immutable snapshot. Only a few transfers run at once, which bounds their memory;
 * {@link Pending} keeps just the keys of the others. Pure.
 */
public final class Transfers {
  public static final int MOST_ACTIVE = 4;

  /**
   * The version that the peer will have after a transfer, and the time of the question or first
   * part.
   */
  record Began(long version, long atMs) {}

  /** A running transfer. */
  private static final class Transfer {
    /**
     * The version that the peer has once all parts are acknowledged; 0 for the parts of a delta.
     */
    private long version;

    private final long beganAtMs;
    private long question;
    private @Nullable Iterator<? extends Crdt<?>> parts;

    /**
     * Removals wait until the peer has all other parts. Otherwise the peer would lack data that was
     * rewritten, and permanently so if this node is lost.
     */
    private Iterator<? extends Crdt<?>> removals = Collections.emptyIterator();

    private @Nullable Crdt<?> first;
    private final Set<Long> unacknowledged = new HashSet<>();

    private Transfer(long version, long beganAtMs) {
      this.version = version;
      this.beganAtMs = beganAtMs;
    }

    private boolean isOver() {
      return parts != null && first() == null && unacknowledged.isEmpty();
    }

    /** Returns the next part without consuming it. */
    private @Nullable Crdt<?> first() {
      if (first == null && parts != null) {
        if (!parts.hasNext() && unacknowledged.isEmpty()) {
          parts = removals;
        }
        first = parts.hasNext() ? parts.next() : null;
      }
      return first;
    }
  }

  private final Map<CrdtKey, Transfer> active = new LinkedHashMap<>();
  private long questions;

  boolean isActive(CrdtKey key) {
    return active.containsKey(key);
  }

  boolean hasRoom() {
    return active.size() < MOST_ACTIVE;
  }

  /** Notes that the peer is asked for a summary, and returns the number of the question. */
  long asked(CrdtKey key, long version, long nowMs) {
    Transfer transfer = new Transfer(version, nowMs);
    transfer.question = ++questions;
    active.put(key, transfer);
    return questions;
  }

  /** Returns the version and time of a question, or empty if its answer is not awaited. */
  Optional<Began> question(CrdtKey key, long number) {
    Transfer transfer = active.get(key);
    return transfer == null || transfer.parts != null || transfer.question != number
        ? Optional.empty()
        : Optional.of(new Began(transfer.version, transfer.beganAtMs));
  }

  /**
   * Splits a difference, or a delta if the version is 0, into parts of the given weight.
   *
   * @param known the dots that the peer may have
   */
  void start(
      CrdtKey key, long version, Crdt<?> lacks, CausalContext known, long weight, long nowMs) {
    Transfer transfer = active.computeIfAbsent(key, k -> new Transfer(version, nowMs));
    transfer.version = version;
    Iterator<? extends Crdt<?>> parts = lacks.chunks(weight);
    transfer.parts = parts;
    transfer.first = parts.next();
    if (parts.hasNext()) {
      List<? extends Crdt<?>> both = lacks.writesAndRemovals(known);
      if (!both.get(1).isEmpty()) {
        transfer.parts = both.get(0).chunks(weight);
        transfer.first = null;
        transfer.removals = both.get(1).chunks(weight);
      }
    }
  }

  /**
   * Returns the next part, if it is small enough. The oldest transfer is served first.
   *
   * @param sequence the number of the batch that carries the part
   */
  Optional<Item> nextPart(long sequence, long mostWeight) {
    for (Map.Entry<CrdtKey, Transfer> entry : active.entrySet()) {
      Transfer transfer = entry.getValue();
      Crdt<?> part = transfer.first();
      if (part != null) {
        Kind kind = transfer.version > 0 ? Kind.PART_OF_FULL : Kind.PART_OF_DELTA;
        Item item = new Item(entry.getKey(), part, kind, Versions.UNKNOWN);
        if (item.weight() > mostWeight) {
          return Optional.empty();
        }
        transfer.first = null;
        transfer.unacknowledged.add(sequence);
        return Optional.of(item);
      }
    }
    return Optional.empty();
  }

  /**
   * Notes that a batch with a part was acknowledged. Returns the transfer if that completed it; its
   * version is 0 for a delta.
   */
  Optional<Began> acknowledged(CrdtKey key, long sequence) {
    Transfer transfer = active.get(key);
    if (transfer == null || !transfer.unacknowledged.remove(sequence) || !transfer.isOver()) {
      return Optional.empty();
    }
    return Optional.of(new Began(transfer.version, transfer.beganAtMs));
  }

  /** Ends a transfer, regardless of its progress. */
  void end(CrdtKey key) {
    active.remove(key);
  }

  /** Returns the keys with unanswered questions from before the given time. */
  List<CrdtKey> askedBefore(long timeMs) {
    List<CrdtKey> unanswered = new ArrayList<>();
    active.forEach((key, transfer) -> {
      if (transfer.parts == null && transfer.beganAtMs < timeMs) {
        unanswered.add(key);
      }
    });
    return unanswered;
  }

  void drop(Predicate<CrdtKey> matches) {
    active.keySet().removeIf(matches);
  }

  Collection<CrdtKey> active() {
    return active.keySet();
  }
}
