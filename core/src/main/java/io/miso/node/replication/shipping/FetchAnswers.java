package io.miso.node.replication.shipping;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.position.ObjectTransfers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Holds back the answers to one peer's initial fetches until the peer has their large states and evicted replicas. Pure. */
public final class FetchAnswers {
  /** Beyond this many waiting answers, a peer that keeps requesting without receiving gets incomplete ones. */
  public static final int MAX_WAITING = 100;

  private final class Answer {
    private final ObjectKey object;
    private final RestoreAnswer answer;
    private final Set<CrdtKey> left;
    private final Supplier<Optional<ChangeCursor>> evictedChanges;
    private final boolean isOfObject;
    private final long lastBatchBeforeRequest;
    private final Consumer<PeerFrame> peer;

    private Answer(
        ObjectKey object,
        RestoreAnswer answer,
        Set<CrdtKey> left,
        Supplier<Optional<ChangeCursor>> evictedChanges,
        boolean isOfObject,
        long lastBatchBeforeRequest,
        Consumer<PeerFrame> peer) {
      this.object = object;
      this.answer = answer;
      this.left = left;
      this.evictedChanges = evictedChanges;
      this.isOfObject = isOfObject;
      this.lastBatchBeforeRequest = lastBatchBeforeRequest;
      this.peer = peer;
    }

    private void transfer() {
      left.forEach(outbox::addFull);
      Optional<ChangeCursor> cursor = evictedChanges.get();
      if (cursor.isPresent()) {
        evicted.start(object, cursor.get(), this::transferEnded);
      } else {
        outbox.whenAcknowledged(left::contains, this::transferEnded);
      }
    }

    private void transferEnded(boolean isComplete) {
      // A full peer accepts the states that it has requested, so a refusal from before the request
      // is outdated.
      if (!isComplete && refusedBatch <= lastBatchBeforeRequest) {
        interrupted.add(this);
        return;
      }
      waiting--;
      requestedKeys.removeAll(left);
      peer.accept(isComplete ? Frames.restoreAnswer(answer) : incomplete(answer));
      if (isOfObject) {
        requestedObjects.remove(object);
      }
    }
  }

  private final Outbox outbox;
  private final ObjectTransfers evicted;
  private final Set<CrdtKey> requestedKeys = new HashSet<>();

  /** The objects whose evicted replicas the peer requested, once per request. */
  private final List<ObjectKey> requestedObjects = new ArrayList<>();

  private final List<Answer> interrupted = new ArrayList<>();
  private int waiting;

  /** Set only during {@link #handleRefusal}. */
  private long refusedBatch = Long.MAX_VALUE;

  FetchAnswers(Outbox outbox, ObjectTransfers evicted) {
    this.outbox = outbox;
    this.evicted = evicted;
  }

  /**
   * Sends an answer, after the states that did not fit in it.
   *
   * @param evictedChanges returns a new cursor over the evicted replicas that the peer needs, if there are any
   * @param lastBatch the number of the latest batch that was sent to the peer
   */
  void send(
      ObjectKey object,
      RestoreAnswer answer,
      Set<CrdtKey> left,
      Supplier<Optional<ChangeCursor>> evictedChanges,
      long lastBatch,
      Consumer<PeerFrame> peer) {
    boolean isOfObject = evictedChanges.get().isPresent();
    if (left.isEmpty() && !isOfObject) {
      peer.accept(Frames.restoreAnswer(answer));
    } else if (waiting >= MAX_WAITING) {
      peer.accept(incomplete(answer));
    } else {
      waiting++;
      requestedKeys.addAll(left);
      if (isOfObject) {
        requestedObjects.add(object);
      }
      new Answer(object, answer, left, evictedChanges, isOfObject, lastBatch, peer).transfer();
    }
  }

  /** Returns true if an answer waits for the state of the CRDT. */
  boolean isRequested(CrdtKey key) {
    return requestedKeys.contains(key) || requestedObjects.contains(key.object());
  }

  /** Applies the refusal of a batch to the outbox, and restarts the transfers of later requests that fail as a result. */
  void handleRefusal(long batch, Runnable apply) {
    refusedBatch = batch;
    apply.run();
    refusedBatch = Long.MAX_VALUE;
    List<Answer> due = List.copyOf(interrupted);
    interrupted.clear();
    due.forEach(Answer::transfer);
  }

  private static PeerFrame incomplete(RestoreAnswer answer) {
    return Frames.restoreAnswer(
        answer.toBuilder().clearComplete().clearDeletions().build());
  }
}
