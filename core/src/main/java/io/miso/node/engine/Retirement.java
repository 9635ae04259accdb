package io.miso.node.engine;

import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Stops the actor of an empty object, so that objects that were only read, were deleted or have expired do not use memory. The actor stays for a while
 * because it remembers which names the peers do not have.
 */
final class Retirement {
  /** The delay if the heap is tight or the function has too many empty objects. */
  private static final Duration SOON = Duration.ofMillis(100);

  /** The state of an object without CRDTs. */
  enum Usage {
    /** It has tombstones, or results that a client may request again. */
    RETAINED,
    /** An operation waits for peers or for memory. */
    BUSY,
    /** A client has read it since the last check. */
    READ,
    UNUSED
  }

  private final FunctionObjects function;
  private final ObjectScope scope;
  private final Runner<Consumer<ObjectCore>> runner;
  private final Consumer<BooleanSupplier> stop;
  private final AtomicInteger openCalls = new AtomicInteger();
  private boolean timerRuns;
  private boolean due;

  /** @param stop asks the owner of the actor to stop it; see {@link Runner#ending} */
  Retirement(
      FunctionObjects function,
      ObjectScope scope,
      Runner<Consumer<ObjectCore>> runner,
      Consumer<BooleanSupplier> stop) {
    this.function = function;
    this.scope = scope;
    this.runner = runner;
    this.stop = stop;
  }

  /** Keeps the actor until this call has returned. */
  @SuppressWarnings("FutureReturnValueIgnored") // counting does not fail
  void await(CompletableFuture<?> call) {
    openCalls.incrementAndGet();
    call.whenComplete((result, failure) -> openCalls.decrementAndGet());
  }

  /** Runs last for each message. If the request to stop fails, another message is on its way and restarts the timer. */
  void afterMessage(boolean isEmpty) {
    if (due) {
      due = false;
      stop.accept(runner.ending());
    } else if (isEmpty != timerRuns) {
      setTimerRuns(isEmpty);
      if (isEmpty) {
        checkLater(isUrgent());
      } else {
        runner.cancel(this);
      }
    }
  }

  /** Handles the timer. Returns true if the actor is about to stop. */
  boolean check(Usage usage) {
    boolean isUrgent = isUrgent();
    due = openCalls.get() == 0 && (usage == Usage.UNUSED || (usage == Usage.READ && isUrgent));
    if (due) {
      setTimerRuns(false);
    } else {
      checkLater(isUrgent && usage != Usage.RETAINED);
    }
    return due;
  }

  private boolean isUrgent() {
    return function.hasTooManyEmpty() || scope.heap().isTight();
  }

  private void setTimerRuns(boolean runs) {
    timerRuns = runs;
    function.addEmpty(runs ? 1 : -1);
  }

  private void checkLater(boolean soon) {
    Duration idle = scope.settings().functions().idleAfter();
    runner.tellAfter(
        this, soon || idle.compareTo(SOON) < 0 ? SOON : idle, ObjectCore::checkRetirement);
  }
}
