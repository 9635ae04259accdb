package io.miso.node;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Reply;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a node's operations to an {@link Observer}. Thread-safe. */
final class ObservedOperations {
  private static final Logger LOG = LoggerFactory.getLogger(ObservedOperations.class);
  private static final String DONE = "done";

  /** A failing registry fails for every operation, so the failure is logged only once. */
  private static final AtomicBoolean HAS_FAILED = new AtomicBoolean();

  private final Observer observer;

  ObservedOperations(Observer observer) {
    this.observer = observer;
  }

  /** Reports a read that was served immediately. */
  void read(CrdtKey key) {
    observer.ended(key.type(), false, DONE, 1);
  }

  /** Wraps the reply to one operation, whose result is an {@link Outcome} or a {@link StepResult}. */
  <T> Reply<T> one(CrdtKey key, boolean isChange, Reply<T> reply) {
    return new ObservedReply<>(
        reply,
        key.type(),
        isChange,
        (told, answer) -> told.ended(key.type(), isChange, label(answer), 1));
  }

  /** Wraps the reply to the steps of a session. */
  Reply<List<StepResult>> steps(CrdtKey key, List<Step> steps, Reply<List<StepResult>> reply) {
    return new ObservedReply<>(reply, key.type(), !Step.areLooks(steps), (told, results) -> {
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

  /** Wraps the reply to a batch. The steps of a preview count as reads. */
  Reply<BatchOutcome> batch(List<BatchStep> steps, Reply<BatchOutcome> reply) {
    boolean applies = !BatchStep.arePreview(steps);
    return new ObservedReply<>(reply, steps.get(0).key().type(), applies, (told, outcome) -> {
      String result =
          outcome instanceof BatchOutcome.Refused refused ? result(refused.refused()) : DONE;
      steps.forEach(
          step -> told.ended(step.key().type(), applies && isChange(step.step()), result, 1));
    });
  }

  private static boolean isChange(Step step) {
    return !step.isRead();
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

  /** Delivers a result first, and then reports it. An exception is not reported, because it means that the node has stopped or has a bug. */
  private final class ObservedReply<T> implements Reply<T> {
    private final Reply<T> reply;
    private final CrdtType type;
    private final boolean isChange;
    private final Telling<T> telling;
    private final long began = observer.begins();

    ObservedReply(Reply<T> reply, CrdtType type, boolean isChange, Telling<T> telling) {
      this.reply = reply;
      this.type = type;
      this.isChange = isChange;
      this.telling = telling;
    }

    @Override
    public void succeed(T result) {
      reply.succeed(result);
      try {
        if (began != Observer.UNTIMED) {
          observer.answered(type, isChange, began);
        }
        telling.tell(observer, result);
      } catch (RuntimeException e) {
        if (HAS_FAILED.compareAndSet(false, true)) {
          LOG.warn("cannot record operation metrics: the meter registry failed", e);
        }
      }
    }

    @Override
    public void fail(Throwable failure) {
      reply.fail(failure);
    }
  }

  /**
   * Receives the outcomes of operations. It runs on the thread that completes them, so it must be
   * quick.
   */
  interface Observer {

    /** The start time of an operation that is not timed. */
    long UNTIMED = Long.MIN_VALUE;

    /** Returns the start time of an operation in monotonic nanoseconds, or {@link #UNTIMED}. */
    long begins();

    /**
     * Counts operations with the same outcome. Their number may be 0.
     *
     * @param result {@code done}, or the reason for the refusal
     */
    void ended(CrdtType type, boolean isChange, String result, int operations);

    /**
     * Times a request, which may have several operations. Reads that are served immediately are not
     * timed.
     *
     * @param began see {@link #begins}; never {@link #UNTIMED}
     */
    void answered(CrdtType type, boolean isChange, long began);
  }
}
