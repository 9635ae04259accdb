package io.miso.node.storage;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The actions that wait for a commit. Any thread adds one; the thread that commits runs those that
 * were added before its commit began.
 */
final class CommitWaiters {
  private final Queue<Runnable> forSuccess = new ConcurrentLinkedQueue<>();
  private final Queue<Consumer<Boolean>> forOutcome = new ConcurrentLinkedQueue<>();

  /** Includes the actions of failed commits, which come first. */
  private final Deque<Runnable> dueOnSuccess = new ArrayDeque<>();

  private List<Consumer<Boolean>> due = List.of();

  /** The number of callers that wait for the next commit. */
  private final AtomicInteger callers = new AtomicInteger();

  private int dueCallers;

  /** The callers of the last commit, minus those that have called since. */
  private final AtomicInteger expected = new AtomicInteger();

  /** Runs the action after the next successful commit. */
  void whenSaved(Runnable action) {
    forSuccess.add(action);
  }

  /** Runs the action after the next commit, with its outcome. */
  void whenAttempted(Consumer<Boolean> action) {
    forOutcome.add(action);
  }

  /** Like {@link #whenAttempted}, for a caller. Returns true if it is the last expected one. */
  boolean addCaller(Consumer<Boolean> action) {
    forOutcome.add(action);
    callers.incrementAndGet();
    return expected.decrementAndGet() == 0;
  }

  /** Returns true if callers were expected. */
  boolean stopExpecting() {
    return expected.getAndSet(0) > 0;
  }

  boolean expectsMore() {
    return expected.get() > 0;
  }

  void beginCommit() {
    dueCallers = callers.getAndSet(0);
    for (Runnable action = forSuccess.poll(); action != null; action = forSuccess.poll()) {
      dueOnSuccess.add(action);
    }
    due = new ArrayList<>();
    for (Consumer<Boolean> action = forOutcome.poll(); action != null; action = forOutcome.poll()) {
      due.add(action);
    }
  }

  void endCommit(boolean succeeded) {
    expected.set(dueCallers);
    due.forEach(action -> action.accept(succeeded));
    due = List.of();
    while (succeeded && !dueOnSuccess.isEmpty()) {
      dueOnSuccess.remove().run();
    }
  }
}
