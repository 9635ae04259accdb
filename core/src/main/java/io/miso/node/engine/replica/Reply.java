package io.miso.node.engine.replica;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Receives the outcome of one operation exactly once, on an event loop or on the commit thread. It must not block. */
public interface Reply<T> {
  void succeed(T result);

  void fail(Throwable failure);

  /** Receives the outcome of a stage. */
  default void completeWith(CompletionStage<T> stage) {
    stage.whenComplete((result, failure) -> {
      if (failure == null) {
        succeed(result);
      } else {
        fail(failure);
      }
    });
  }

  /** Returns a reply that completes a future. */
  static <T> Reply<T> to(CompletableFuture<T> future) {
    return new Reply<>() {
      @Override
      public void succeed(T result) {
        future.complete(result);
      }

      @Override
      public void fail(Throwable failure) {
        future.completeExceptionally(failure);
      }
    };
  }
}
