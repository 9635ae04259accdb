package io.miso.sdk.binding.proxy;

import io.miso.sdk.MisoException;
import io.miso.sdk.Versioned;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The conditional operations on one place, each of which is a small batch. */
final class Conditions {
  private Conditions() {}

  /** Reads the whole value and its version atomically. */
  static <T> CompletionStage<Versioned<T>> read(Place place, Function<OpResult, T> answer) {
    if (!place.way().isBatch()) {
      return inBatch(place, queued -> read(queued, answer));
    }
    return place
        .ask(Place.WHOLE, answer)
        .thenCombine(
            place
                .way()
                .perform(
                    place.root(),
                    new Op.ReadVersion(),
                    result -> result.values().get(0).asString()),
            Versioned::new);
  }

  /** Writes if the CRDT has a version, and otherwise fails with {@link MisoException.ConditionFailed}. The place must not be in a batch. */
  static <T extends @Nullable Object> CompletionStage<T> changeIfUnchanged(
      Place place, String version, Op op, Function<OpResult, T> answer) {
    return inBatch(place, queued -> {
      require(queued, at -> new Condition.Unchanged(version));
      return queued.change(op, answer);
    });
  }

  /** Queues a condition on a place in a batch. The batch reports its failure. */
  static void require(Place queued, Function<Place, Condition> condition) {
    var unused = queued.perform(at -> new Op.Require(condition.apply(at)), Function.identity());
  }

  /** Applies the operations that a function queues as one batch, and returns that function's result. */
  static <T extends @Nullable Object> CompletionStage<T> inBatch(
      Place place, Function<Place, CompletionStage<T>> operations) {
    Gathering batch = new Gathering(place.way(), place.root().objectId());
    CompletionStage<T> result = operations.apply(place.via(place.way().through(batch)));
    return batch.apply().thenCompose(applied -> result);
  }

  /** Completes with false if a batch fails because of a condition. */
  static CompletionStage<Boolean> passed(CompletionStage<?> batch) {
    return batch.handle((result, failure) -> {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (cause != null && !(cause instanceof MisoException.ConditionFailed)) {
        throw new CompletionException(cause);
      }
      return cause == null;
    });
  }
}
