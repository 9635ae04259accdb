package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.DeletionQuestion;
import io.miso.node.engine.table.Replication.FetchEnd;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents.Restored;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One fetch. It ends with the last answer or at its deadline, and a fetch of a value already with the first complete answer. Thread-safe. */
final class Fetch {
  private static final long EXTENSION_MS = 100;

  /**
   * How a fetch waits beyond its timeout for an open question.
   *
   * @param peers tests whether a peer's answer is still needed
   */
  record Patience(Predicate<FetchTarget> peers, long untilMs) {}

  /** The question to one peer. */
  private final class Part implements Question {
    private final FetchTarget peer;
    private boolean responded;
    private boolean hasAnswered;
    private boolean closed;

    private Part(FetchTarget peer) {
      this.peer = peer;
    }

    @Override
    public ObjectKey object() {
      return object;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public @Nullable DeletionQuestion deletions() {
      return deletions == null ? null : deletions.questionFor(peer);
    }

    @Override
    public void found(Deletions answer) {
      if (deletions != null) {
        deletions.add(answer);
      }
    }

    @Override
    public void answered(boolean complete) {
      synchronized (Fetch.this) {
        answers++;
        hasAnswered = true;
        if (complete && seeksValue()) {
          end(Restored.FOUND);
        }
        close(this);
      }
    }

    @Override
    public void unanswered() {
      close(this);
    }

    @Override
    public void deferred() {
      synchronized (Fetch.this) {
        responded = true;
      }
    }

    @Override
    public boolean isAwaited() {
      synchronized (Fetch.this) {
        return !over && !closed;
      }
    }

    @Override
    public boolean isObsolete() {
      return over;
    }
  }

  private final ObjectKey object;
  private final String name;
  private final @Nullable DeletionFetch deletions;
  private final FetchEnd end;
  private final PeerEvents events;
  private final List<Part> parts;
  private final long timeoutAtMs;
  private final Supplier<Stream<FetchTarget>> required;
  private final Patience patience;
  private long deadlineMs;
  private int open;
  private int answers;
  private boolean anyLate;
  private volatile boolean over;

  /**
   * Creates a fetch that {@link #start} sends.
   *
   * @param deletions null for a fetch of a value
   * @param deadlineMs when every peer must have responded
   * @param timeoutAtMs when the fetch also stops waiting for deferred answers
   * @param required returns the peers whose answers the fetch awaits beyond both times
   */
  Fetch(
      ObjectKey object,
      String name,
      List<FetchTarget> peers,
      @Nullable DeletionFetch deletions,
      long deadlineMs,
      long timeoutAtMs,
      Supplier<Stream<FetchTarget>> required,
      Patience patience,
      FetchEnd end,
      PeerEvents events) {
    this.object = object;
    this.name = name;
    this.deletions = deletions;
    this.deadlineMs = deadlineMs;
    this.timeoutAtMs = timeoutAtMs;
    this.required = required;
    this.patience = patience;
    this.end = end;
    this.events = events;
    this.open = peers.size();
    this.parts = new ArrayList<>(open);
    peers.forEach(peer -> parts.add(new Part(peer)));
  }

  /** Queues the questions. The caller must flush the peers. */
  void start() {
    parts.forEach(part -> part.peer.add(part));
  }

  boolean isOver() {
    return over;
  }

  synchronized long deadlineMs() {
    return deadlineMs;
  }

  /** Stops waiting for the peers that have not responded. If others have deferred their answers, the deadline moves to the timeout. */
  synchronized void deadlinePassed() {
    if (over) {
      return;
    }
    if (needsAnswer() || isPatient()) {
      deadlineMs += EXTENSION_MS;
      return;
    }
    if (open == 0) {
      end(Restored.TIMEOUT);
      return;
    }
    boolean isTimeout = deadlineMs >= timeoutAtMs;
    deadlineMs = timeoutAtMs;
    // All peers first, because the caller's next name follows as soon as the last part closes.
    parts.stream()
        .filter(part -> !part.closed && !part.responded)
        .forEach(part -> part.peer.missedDeadline());
    for (Part part : parts) {
      if (!part.closed && (isTimeout || !part.responded)) {
        anyLate = true;
        close(part);
      }
    }
  }

  private boolean seeksValue() {
    return deletions == null;
  }

  private boolean isPatient() {
    return deadlineMs < patience.untilMs()
        && parts.stream().anyMatch(part -> !part.closed && patience.peers().test(part.peer));
  }

  private boolean needsAnswer() {
    return required
        .get()
        .anyMatch(
            peer -> parts.stream().noneMatch(part -> part.hasAnswered && part.peer.equals(peer)));
  }

  private synchronized void close(Part part) {
    if (!part.closed) {
      part.closed = true;
      if (--open == 0 && (answers == parts.size() || !needsAnswer())) {
        end(anyLate ? Restored.TIMEOUT : Restored.NOTHING);
      }
    }
  }

  private void end(Restored result) {
    if (over) {
      return;
    }
    over = true;
    if (seeksValue()) {
      events.restored(result);
    }
    if (seeksValue() ? answers > 0 && result != Restored.TIMEOUT : answers == parts.size()) {
      end.run();
    } else {
      end.unanswered();
    }
  }
}
