package io.miso.node.replication.fetch;

import io.miso.node.engine.table.Replication.FetchEnd;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents.Restored;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One initial fetch. It ends with the first complete answer, the last answer or its deadline, but always waits for the peers whose promises it ends. Thread-safe. */
final class Fetch {

  /** The question to one peer. */
  private final class Part implements Question {
    private final FetchTarget peer;

    /** The promise that this question ends. */
    private final @Nullable Promise promise;

    private boolean responded;
    private boolean closed;

    private Part(FetchTarget peer) {
      this.peer = peer;
      this.promise = peer.promises.get(object.function());
      if (promise != null) {
        promise.isEnding = true;
      }
    }

    /** The peer has the question, or will get it before any later frame, although too late for the deadline. */
    private void endPromise() {
      if (promise != null) {
        peer.promises.remove(object.function(), promise);
      }
    }

    @Override
    public boolean endsPromise() {
      return promise != null;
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
    public void answered(boolean complete) {
      synchronized (Fetch.this) {
        anyAnswer = true;
        isFound |= complete;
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
    public boolean isObsolete() {
      return over && promise == null;
    }
  }

  private final ObjectKey object;
  private final String name;
  private final FetchEnd end;
  private final PeerEvents events;
  private final List<Part> parts;
  private final long timeoutAtMs;
  private long deadlineMs;
  private int open;
  private boolean anyAnswer;
  private boolean isFound;
  private boolean anyLate;
  private volatile boolean over;

  /**
   * Creates a fetch that {@link #start} sends.
   *
   * @param deadlineMs when every peer must have responded
   * @param timeoutAtMs when the fetch also stops waiting for deferred answers
   */
  Fetch(
      ObjectKey object,
      String name,
      List<FetchTarget> peers,
      long deadlineMs,
      long timeoutAtMs,
      FetchEnd end,
      PeerEvents events) {
    this.object = object;
    this.name = name;
    this.deadlineMs = deadlineMs;
    this.timeoutAtMs = timeoutAtMs;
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

  private synchronized void close(Part part) {
    if (!part.closed) {
      part.closed = true;
      part.endPromise();
      open--;
      if (isFound && parts.stream().allMatch(each -> each.closed || each.promise == null)) {
        end(Restored.FOUND);
      } else if (open == 0) {
        end(anyLate ? Restored.TIMEOUT : Restored.NOTHING);
      }
    }
  }

  private void end(Restored result) {
    if (over) {
      return;
    }
    over = true;
    events.restored(result);
    if (anyAnswer && result != Restored.TIMEOUT) {
      end.run();
    } else {
      end.unanswered();
    }
  }
}
