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
 * States and deltas that are too large for one item of a batch: pure. Of a whole state the peer is asked first what it has, and gets what it
 * lacks; either goes in parts, each a delta in its own right, cut from one immutable snapshot. A few are on their way at the same time, so
 * that what they hold stays bounded; of the others {@link Pending} remembers the keys alone.
 */
public final class Transfers {
  public static final int MOST_ACTIVE = 4;

  /** The version that the peer has in the end, and when it was asked or sent the first of it. */
  record Began(long version, long atMs) {}

  /** One on its way. */
  private static final class Transfer {
    /** The version that the peer has once all parts are acknowledged; 0 where the parts are those of a delta. */
    private long version;

    private final long beganAtMs;
    private long question;
    private @Nullable Iterator<? extends Crdt<?>> parts;

    /** They wait until the peer has all other parts: else what was written again would be missing there, and for good where this node is lost. */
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

    /** The first of the parts that are left. */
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

  /** The peer is asked what it has; answers the number of the question. */
  long asked(CrdtKey key, long version, long nowMs) {
    Transfer transfer = new Transfer(version, nowMs);
    transfer.question = ++questions;
    active.put(key, transfer);
    return questions;
  }

  /** The version that was asked with, and when; empty where no answer to this question is awaited. */
  Optional<Began> question(CrdtKey key, long number) {
    Transfer transfer = active.get(key);
    return transfer == null || transfer.parts != null || transfer.question != number
        ? Optional.empty()
        : Optional.of(new Began(transfer.version, transfer.beganAtMs));
  }

  /**
   * Cuts what the peer lacks, or a delta where the version is 0, into parts of a weight.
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
   * The next part of any, where it is small enough. Those that begin first end first.
   *
   * @param sequence of the batch that it goes with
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

  /** A batch with a part is acknowledged; answers the transfer where it was the last one; its version is 0 after a delta. */
  Optional<Began> acknowledged(CrdtKey key, long sequence) {
    Transfer transfer = active.get(key);
    if (transfer == null || !transfer.unacknowledged.remove(sequence) || !transfer.isOver()) {
      return Optional.empty();
    }
    return Optional.of(new Began(transfer.version, transfer.beganAtMs));
  }

  /** Ends one, wherever it stands. */
  void end(CrdtKey key) {
    active.remove(key);
  }

  /** Those of which the peer was asked before the time and that it did not answer. */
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
