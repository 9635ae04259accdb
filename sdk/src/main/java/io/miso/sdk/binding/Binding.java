package io.miso.sdk.binding;

import io.miso.sdk.CrdtEntry;
import io.miso.sdk.IndexInfo;
import io.miso.sdk.MisoException;
import io.miso.sdk.SyncResult;
import io.miso.sdk.SyncScope;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects one function to a node. Implementations are thread-safe and never block. Stages complete
 * exceptionally with a {@link io.miso.sdk.MisoException}; a read never fails with
 * {@code Unconfirmed}. After {@link #close}, every method throws {@link IllegalStateException}.
 */
public interface Binding {

  String function();

  /** Returns the maximum duration of a blocking call. */
  Duration callTimeout();

  /** Returns the Unix time in milliseconds, by the clock that is closest to the node's. */
  long nowMs();

  /** Returns true if the node is known to search the {@link Forms#variants} of an element that it adds. */
  default boolean findsVariants() {
    return false;
  }

  /** Announces that the calling thread will wait for its next call with a timed {@code get}, so that a binding can skip a thread hand-off. */
  default void expectBlockingCall() {}

  /** Performs one operation. One caller's operations on one CRDT are applied in call order. */
  CompletionStage<OpResult> perform(CrdtRef crdt, Op op);

  /**
   * Performs one operation and converts its result. A binding may override this to save a stage.
   */
  default <T extends @Nullable Object> CompletionStage<T> perform(
      CrdtRef crdt, Op op, Function<OpResult, T> answer) {
    return perform(crdt, op).thenApply(answer);
  }

  /**
   * The acknowledgements that a delivery waits for.
   *
   * @param nodes the number of other nodes that must acknowledge the write; 0 means all nodes in
   *     the scope that run the function
   * @param timeout from 1 ms to 10 minutes, counted from when the write is applied
   */
  record DeliveryTarget(SyncScope scope, int nodes, Duration timeout) {}

  /** Performs a write like {@link #perform}, and replicates it to other nodes immediately. */
  Delivered<OpResult> deliver(CrdtRef crdt, Op op, DeliveryTarget target);

  /**
   * Performs a {@link #batch} with at least one write, and replicates it like a single write. The
   * results may arrive only together with the report.
   */
  Delivered<List<OpResult>> deliver(String objectId, List<Part> parts, DeliveryTarget target);

  /**
   * The result and the delivery report of a write.
   *
   * @param holders completes with the nodes that have the write, once enough have acknowledged it
   *     or the wait has ended; fails if the write fails or no report is available
   */
  record Delivered<T>(CompletionStage<T> answer, CompletionStage<SyncResult> holders) {

    /** The prefix of the error message if no delivery report is available. */
    public static final String NOBODY_WAITS =
        "the change was applied, but no delivery report is available: ";
  }

  /**
   * Performs operations on CRDTs of one object, in order and atomically. If one is refused, none is
   * applied.
   *
   * @param parts at least one operation
   * @return one result per operation, which is {@link OpResult.Refused} if the operation was
   *     applied but its value cannot be returned; the stage fails with the error of a refused
   *     operation
   */
  CompletionStage<List<OpResult>> batch(String objectId, List<Part> parts);

  /** Returns false if a batch only reads or is a preview, and so can safely be repeated. */
  static boolean mayChange(List<Part> parts) {
    boolean changes = false;
    for (Part part : parts) {
      if (part.op() instanceof Op.Require require
          && require.condition() instanceof Condition.Preview) {
        return false;
      }
      changes |= part.op().changes();
    }
    return changes;
  }

  /** One operation of a batch. */
  record Part(CrdtRef crdt, Op op) {

    /** Returns the error message for a batch in which this operation was refused. */
    public String refusal(String message) {
      return crdt.kind().label() + " '" + crdt.name() + "': " + message
          + "; the batch was not applied";
    }
  }

  /**
   * Watches CRDTs.
   *
   * @param ready called from any thread when the first event is available, and whenever one becomes
   *     available after {@link Feed#next} returned null; must not block
   */
  Feed watch(Scope scope, Runnable ready);

  /** Returns the executor for the callbacks of watches, given the SDK's own. */
  default Executor watchExecutor(Executor threads) {
    return threads;
  }

  /** The CRDTs that a watch covers. */
  sealed interface Scope {

    String objectId();

    /** One CRDT. */
    record One(CrdtRef crdt) implements Scope {
      @Override
      public String objectId() {
        return crdt.objectId();
      }
    }

    /** The CRDTs of an object whose names start with the prefix. An empty prefix matches all. */
    record Prefix(String objectId, String prefix) implements Scope {}

    /** The documents that a query returns, in any object. A change without a value means that a document has left the result. */
    record Matching(QuerySpec query) implements Scope {
      @Override
      public String objectId() {
        return "";
      }
    }
  }

  /** Deletes the CRDT with this name, of any type. Returns true if it existed. */
  CompletionStage<Boolean> delete(String objectId, String name);

  /** Deletes every CRDT of an object, and returns their number. */
  CompletionStage<Integer> deleteObject(String objectId);

  CompletionStage<List<CrdtEntry>> list(String objectId);

  /**
   * Returns one page of an object's CRDTs whose names start with the prefix.
   *
   * @param cursor empty for the first page, and then {@link Listing#next}
   */
  CompletionStage<Listing<CrdtEntry>> names(String objectId, String prefix, String cursor);

  /** Like {@link #names}, for the ids of the function's objects. */
  CompletionStage<Listing<String>> objects(String prefix, String cursor);

  /** Returns one page of a query. */
  CompletionStage<QuerySpec.Result> query(QuerySpec query);

  /** Performs an action on the indexes of the documents with a name, and returns those indexes. */
  CompletionStage<List<IndexInfo>> indexes(
      QuerySpec.IndexAction action, String name, List<String> fields);

  /**
   * One page of names or ids. It can be empty even if it is not the last.
   *
   * @param next the cursor of the next page; empty after the last one
   */
  record Listing<T>(List<T> items, String next) {

    /** The page size that bindings request. */
    public static final int SIZE = 1_000;
  }

  /**
   * See {@code StatefulObject.sync}.
   *
   * @param timeout from 1 ms to 10 minutes
   */
  CompletionStage<SyncResult> sync(String objectId, SyncScope scope, Duration timeout);

  /** Completes with true once the node has the function's data, or with false if the caller has to ask again. */
  default CompletionStage<Boolean> hasData() {
    // A listing waits for the same data.
    return objects("", "").handle((page, failure) -> {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (cause != null && !(cause instanceof MisoException.Unavailable)) {
        throw new CompletionException(cause);
      }
      return cause == null;
    });
  }

  /** Registers this instance of the function. Returns true if it was not yet registered. */
  CompletionStage<Boolean> register();

  /** Unregisters this instance of the function. Returns true if it was registered. */
  CompletionStage<Boolean> unregister();

  void close();
}
