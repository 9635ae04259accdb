package io.miso.node.replication.fetch;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One peer as the event loops see it: whether to ask it, and the queue of its questions. {@link PeerFetches} maintains it. Thread-safe. */
public final class FetchTarget {
  /** The functions on which this node has caught up with the peer. */
  final Set<String> caughtUp = ConcurrentHashMap.newKeySet();

  volatile boolean connected;
  volatile boolean near = true;

  /** True from a missed deadline until the peer's next answer. */
  volatile boolean silent;

  private final Queue<Question> submitted = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private final Runnable wake;
  private volatile @Nullable BooleanSupplier shortcut;

  /** @param wake has the peer's actor call {@link PeerFetches#flush} */
  FetchTarget(Runnable wake) {
    this.wake = wake;
  }

  /** Returns true if a fetch in mode {@code near} asks the peer. */
  public boolean isNearAndResponsive() {
    return near && !silent;
  }

  public boolean isCaughtUp(String function) {
    return caughtUp.contains(function);
  }

  /**
   * Lets the askers send their questions themselves.
   *
   * @param flush calls {@link PeerFetches#flush} and returns true, unless the peer's actor is busy; null to use only the actor
   */
  public void setShortcut(@Nullable BooleanSupplier flush) {
    shortcut = flush;
  }

  /** @param afterBatch runs a task once the asker has submitted its other questions */
  void submit(Question question, Executor afterBatch) {
    submitted.add(question);
    if (woken.get() || woken.getAndSet(true)) {
      return;
    }
    BooleanSupplier flush = shortcut;
    if (flush == null) {
      wake.run();
    } else {
      afterBatch.execute(() -> {
        if (!flush.getAsBoolean()) {
          wake.run();
        }
      });
    }
  }

  /** Makes the next question wake the actor again. Call this before polling. */
  void rearm() {
    woken.set(false);
  }

  @Nullable
  Question poll() {
    return submitted.poll();
  }

  void missedDeadline() {
    silent = true;
  }
}
