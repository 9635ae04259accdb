package io.miso.node;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells an {@link Observer} of the operations of a node. Thread-safe. */
final class ObservedOperations {
  private static final Logger LOG = LoggerFactory.getLogger(ObservedOperations.class);
  private static final String DONE = "done";

  /** A registry that fails does so for each operation, which is worth one line. */
  private static final AtomicBoolean HAS_FAILED = new AtomicBoolean();

  private final Observer observer;

  ObservedOperations(Observer observer) {
    this.observer = observer;
  }

  /** A state was at hand. */
  void read(CrdtKey key) {
    observer.ended(key.type(), false, DONE, 1);
  }

  /** Returns the future for one operation, whose result is an {@link Outcome} or a {@link StepResult}. */
  <T> CompletableFuture<T> one(CrdtKey key, boolean isChange) {
    return reply(
        key.type(), isChange, (told, answer) -> told.ended(key.type(), isChange, label(answer), 1));
  }

  /** For the answers to several. */
  CompletableFuture<List<StepResult>> steps(CrdtKey key, List<Step> steps) {
    return reply(key.type(), !Step.areLooks(steps), (told, results) -> {
      int changes = 0;
      int reads = 0;
      for (int i = 0; i < results.size(); i++) {
        boolean isChange = isChange(steps.get(i));
        if (results.get(i) instanceof StepResult.Refused refused) {
          told.ended(key.type(), isChange, result(refused.refused()), 1);
        } else if (isChange) {
          changes++;
        } else {
          reads++;
        }
      }
      told.ended(key.type(), true, DONE, changes);
      told.ended(key.type(), false, DONE, reads);
    });
  }

  /** For the answer to a batch. */
  CompletableFuture<BatchOutcome> batch(List<BatchStep> steps) {
    return reply(steps.get(0).key().type(), true, (told, outcome) -> {
      String result =
          outcome instanceof BatchOutcome.Refused refused ? result(refused.refused()) : DONE;
      steps.forEach(step -> told.ended(step.key().type(), isChange(step.step()), result, 1));
    });
  }

  private <T> CompletableFuture<T> reply(CrdtType type, boolean isChange, Telling<T> telling) {
    return new ToldReply<>(observer, type, isChange, telling);
  }

  private static boolean isChange(Step step) {
    return !(step instanceof Step.Look);
  }

  private static String label(Object answer) {
    if (answer instanceof StepResult.Refused step) {
      return result(step.refused());
    }
    return answer instanceof Outcome.Refused refused ? result(refused) : DONE;
  }

  private static String result(Outcome.Refused refused) {
    return refused.reason().name().toLowerCase(Locale.ROOT);
  }

  private interface Telling<T> {
    void tell(Observer told, T answer);
  }

  /**
   * Tells by itself: a stage after it would cost each operation more than the counting. First of all it has its answer, whatever becomes of what is told. What ends with an exception ends with the
   * node.
   */
  private static final class ToldReply<T> extends CompletableFuture<T> {
    private final Observer told;
    private final CrdtType type;
    private final boolean isChange;
    private final Telling<T> telling;
    private final long began;

    ToldReply(Observer told, CrdtType type, boolean isChange, Telling<T> telling) {
      this.told = told;
      this.type = type;
      this.isChange = isChange;
      this.telling = telling;
      this.began = told.begins();
    }

    @Override
    public boolean complete(T answer) {
      boolean isFirst = super.complete(answer);
      if (isFirst) {
        try {
          if (began != Observer.UNTIMED) {
            told.answered(type, isChange, began);
          }
          telling.tell(told, answer);
        } catch (RuntimeException e) {
          if (HAS_FAILED.compareAndSet(false, true)) {
            LOG.warn("cannot record operation metrics: the meter registry failed", e);
          }
        }
      }
      return isFirst;
    }
  }

  /** Told how operations on CRDTs ended, by whichever thread ended them: it has to be quick. */
  interface Observer {

    /** When an operation began that is not timed. */
    long UNTIMED = Long.MIN_VALUE;

    /** An operation begins now, in nanoseconds of a clock that nobody sets; or {@link #UNTIMED}. */
    long begins();

    /**
     * So many ended alike, or none.
     *
     * @param result {@code done}, or why they were refused
     */
    void ended(CrdtType type, boolean isChange, String result, int operations);

    /**
     * What was asked for together is answered now. What this node answers on the spot is not timed.
     *
     * @param began see {@link #begins}; never {@link #UNTIMED}
     */
    void answered(CrdtType type, boolean isChange, long began);
  }
}
