package io.miso.sdk.binding;

import io.miso.sdk.CrdtEntry;
import io.miso.sdk.SyncResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One function's way to a node. Thread-safe; nothing blocks. Stages complete exceptionally with a {@link io.miso.sdk.MisoException};
 * those of reads never with {@code Unconfirmed}. After {@link #close} every method throws {@link IllegalStateException}.
 */
public interface Binding {

  String function();

  /** How long a blocking call may take. */
  Duration callTimeout();

  /** Announces that the calling thread will wait for its next call with a timed {@code get}, so that a binding can skip a thread hand-off. */
  default void expectBlockingCall() {}

  /** Does one operation. What one caller does on one CRDT, one after the other, is applied in that order. */
  CompletionStage<OpResult> perform(CrdtRef crdt, Op op);

  /** As above, with what the caller makes of the result: a binding may save a stage by it. */
  default <T extends @Nullable Object> CompletionStage<T> perform(
      CrdtRef crdt, Op op, Function<OpResult, T> answer) {
    return perform(crdt, op).thenApply(answer);
  }

  /**
   * As {@link #perform}, of a change, which leaves for other nodes at once.
   *
   * @param nodes so many others are enough; 0 means all that run the function
   * @param timeout from 1 ms to 10 minutes after it is applied
   */
  Delivered deliver(CrdtRef crdt, Op op, int nodes, Duration timeout);

  /**
   * A change that others are to have.
   *
   * @param holders who has it, once as many have it as were asked for, or nobody is waited for any more; fails where the change does, and
   *     where nobody can tell
   */
  record Delivered(CompletionStage<OpResult> answer, CompletionStage<SyncResult> holders) {

    /** Before the reason why nobody can tell. */
    public static final String NOBODY_WAITS =
        "the change was applied, but no delivery report is available: ";
  }

  /**
   * Performs operations on CRDTs of one object, in order: all, or none where one is refused.
   *
   * @param parts one at least
   * @return an answer for each, {@link OpResult.Refused} where it was applied and the value cannot be told; fails with what one was refused for
   */
  CompletionStage<List<OpResult>> batch(String objectId, List<Part> parts);

  /** One operation of a batch. */
  record Part(CrdtRef crdt, Op op) {

    /** What is said of the batch where this was refused. */
    public String refusal(String message) {
      return crdt.kind().label() + " '" + crdt.name() + "': " + message
          + "; the batch was not applied";
    }
  }

  /**
   * Watches CRDTs.
   *
   * @param ready called from any thread where there is something to take again after {@link Feed#next} found nothing, and for the first time;
   *     it does not block
   */
  Feed watch(Scope scope, Runnable ready);

  /** What a watch is about. */
  sealed interface Scope {

    String objectId();

    /** One CRDT. */
    record One(CrdtRef crdt) implements Scope {
      @Override
      public String objectId() {
        return crdt.objectId();
      }
    }

    /** The CRDTs of an object whose names begin so; all of them where the prefix is empty. */
    record Prefix(String objectId, String prefix) implements Scope {}
  }

  /** Deletes what is under a name, of whatever type; true where there was anything. */
  CompletionStage<Boolean> delete(String objectId, String name);

  /** Deletes every CRDT of an object; answers how many there were. */
  CompletionStage<Integer> deleteObject(String objectId);

  CompletionStage<List<CrdtEntry>> list(String objectId);

  /**
   * See {@code StatefulObject.sync}.
   *
   * @param timeout from 1 ms to 10 minutes
   */
  CompletionStage<SyncResult> sync(String objectId, Duration timeout);

  /** Registers this instance of the function; true where it was new. */
  CompletionStage<Boolean> register();

  /** Unregisters this instance of the function; true where it was known. */
  CompletionStage<Boolean> unregister();

  void close();
}
