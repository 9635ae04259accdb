package io.miso.node.replication.outbox;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.DifferenceChunks;
import io.miso.crdt.Summary;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.outbox.Outgoing.Item;
import io.miso.node.replication.outbox.Outgoing.Question;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicas whose current states one peer has to get: forwarded, requested and repaired ones, and large ones that do not fit into a log entry. A small state
 * is sent whole, and a large one by a {@link Transfer}. Pure.
 */
public final class DueStates {

  /** The approximate size of a summary. A state up to this size is sent without asking the peer first. */
  public static final int DIRECT_BYTES = 2048;

  /** Each transfer holds a snapshot, so only a few run at once. */
  public static final int MAX_TRANSFERS = 4;

  /** The peer may start an actor for each item before it can check its heap again. */
  private static final int MAX_ITEMS = 1_000;

  private final Outbox.Bounds bounds;
  private final Backlog backlog;
  private final Undelivered undelivered;

  /** Oldest first. Invariant: no key is both here and in {@link #large}. */
  private final Map<CrdtKey, Queued.State> unsent = new LinkedHashMap<>();

  /** The states that wait for a transfer. */
  private final Map<CrdtKey, Queued.State> large = new LinkedHashMap<>();

  private final Map<CrdtKey, Transfer> transfers = new LinkedHashMap<>();
  private long lastQuestion;

  DueStates(Outbox.Bounds bounds, Backlog backlog, Undelivered undelivered) {
    this.bounds = bounds;
    this.backlog = backlog;
    this.undelivered = undelivered;
  }

  /** Queues a state, or merges it with the waiting state of the same replica. */
  void add(Queued.State added) {
    Map<CrdtKey, Queued.State> queue = large.containsKey(added.key) ? large : unsent;
    Queued.State before = queue.get(added.key);
    Queued.State kept = before == null || added.position < before.position ? added : before;
    if (before != null) {
      kept.sinceMs = Math.min(before.sinceMs, added.sinceMs);
      kept.isResent = before.isResent || added.isResent;
    }
    if (kept.equals(added)) {
      backlog.add(added);
      queue.put(added.key, added);
      if (before != null) {
        backlog.remove(before);
      }
    }
  }

  /** Returns the number of states that are neither in flight nor in a transfer. */
  int size() {
    return unsent.size() + large.size();
  }

  int transfers() {
    return transfers.size();
  }

  /** Returns true if a batch may have something to carry. */
  boolean hasItems() {
    return !unsent.isEmpty() || !transfers.isEmpty();
  }

  /** Returns the waiting states beyond the oldest {@link Outbox.Bounds#maxStates}. */
  List<Queued.State> excess() {
    return size() <= bounds.maxStates()
        ? List.of()
        : Stream.concat(large.values().stream(), unsent.values().stream())
            .skip(bounds.maxStates())
            .toList();
  }

  /** Starts a transfer if one is due and may run, and returns its question. */
  Optional<Outgoing> nextQuestion(Outbox.Snapshots snapshots, long nowMs) {
    while (transfers.size() < MAX_TRANSFERS && !large.isEmpty()) {
      Optional<Queued.State> next =
          large.values().stream().filter(due -> !transfers.containsKey(due.key)).findFirst();
      if (next.isEmpty()) {
        break;
      }
      Queued.State due = next.get();
      Outbox.Snapshot snapshot = read(due, snapshots);
      if (snapshot != null) {
        large.remove(due.key);
        transfers.put(due.key, new Transfer(due, ++lastQuestion, nowMs));
        return Optional.of(new Question(due.key, lastQuestion, snapshot.state().digest()));
      }
    }
    return Optional.empty();
  }

  /** Returns the states and parts for a batch that already has the given bytes. The first item of an empty batch may have any size. */
  List<Item> take(long packedBytes, Outbox.Snapshots snapshots) {
    List<Item> items = new ArrayList<>();
    long bytes = packedBytes;
    while (!unsent.isEmpty() && bytes < bounds.batchBytes() && items.size() < MAX_ITEMS) {
      Queued.State due = unsent.values().iterator().next();
      Outbox.Snapshot snapshot = read(due, snapshots);
      if (snapshot == null) {
        continue;
      }
      Item item = new Item(due, snapshot.state(), false);
      if (item.weight() > bounds.directBytes()) {
        large.put(due.key, due);
      } else if (fits(item, bytes)) {
        items.add(item);
        bytes += item.weight();
      } else {
        break;
      }
      unsent.remove(due.key);
    }
    for (Transfer transfer : transfers.values()) {
      for (Item part = transfer.peek(); part != null; part = transfer.peek()) {
        if (!fits(part, bytes)) {
          return items;
        }
        transfer.sent();
        items.add(part);
        bytes += part.weight();
      }
    }
    return items;
  }

  private boolean fits(Item item, long packedBytes) {
    return packedBytes == 0 || packedBytes + item.weight() <= bounds.batchBytes();
  }

  /** Returns the current state. If there is nothing to send, removes the element and returns null. */
  private Outbox.@Nullable Snapshot read(Queued.State due, Outbox.Snapshots snapshots) {
    Outbox.Snapshot snapshot = snapshots.of(due.key);
    if (snapshot == null) {
      // This node has dropped its replica, so the peer may never get the changes.
      drop(due);
    } else if (snapshot.state().isEmpty()) {
      remove(due);
    }
    return due.isSettled ? null : snapshot;
  }

  /** See {@link Outbox#answeredSame}. */
  void answeredSame(CrdtKey key, long question) {
    Transfer transfer = unanswered(key, question);
    if (transfer != null) {
      delivered(transfer.due);
    }
  }

  /** See {@link Outbox#answered}. */
  void answered(CrdtKey key, long question, Summary summary, Outbox.Snapshots snapshots) {
    Transfer transfer = unanswered(key, question);
    Outbox.Snapshot snapshot = transfer == null ? null : read(transfer.due, snapshots);
    if (transfer == null || snapshot == null) {
      return;
    }
    if (!transfer.start(
        () -> DifferenceChunks.of(snapshot.state(), summary, bounds.batchBytes()))) {
      delivered(transfer.due);
    }
  }

  private @Nullable Transfer unanswered(CrdtKey key, long question) {
    Transfer transfer = transfers.get(key);
    return transfer == null || transfer.isAnswered() || transfer.question != question
        ? null
        : transfer;
  }

  /** Settles an item that the peer has joined. */
  void acknowledged(Item item) {
    if (!item.isPart() || requireNonNull(transfers.get(item.key())).acknowledged()) {
      delivered(item.due());
    }
  }

  private void delivered(Queued.State due) {
    remove(due);
    undelivered.delivered(due.function(), due.sinceMs);
  }

  /** Queues a state again. A transfer starts over, and the peer's summary will show which parts have arrived. */
  void requeue(Queued.State due, boolean wasSent) {
    remove(due);
    add(new Queued.State(due.position, due.key, due.sinceMs, due.isResent || wasSent));
  }

  /** Restarts the matching transfers. */
  void restartTransfers(Predicate<Transfer> matches) {
    transfers.values().stream().filter(matches).toList().forEach(each -> requeue(each.due, false));
  }

  /** Removes a state that the peer will not get. Waits for it fail. */
  void drop(Queued.State due) {
    backlog.fail(due, due.keys());
    remove(due);
  }

  private void remove(Queued.State due) {
    backlog.remove(due);
    unsent.remove(due.key, due);
    large.remove(due.key, due);
    transfers.values().removeIf(transfer -> transfer.due.equals(due));
  }
}
