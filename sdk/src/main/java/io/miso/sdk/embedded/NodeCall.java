package io.miso.sdk.embedded;

import io.miso.node.operation.LimitException;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.security.NotAllowedException;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Binding;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The kind of call to the node, which determines the exception that a failure causes. */
enum NodeCall {
  /** A write. If the node stops before it responds, the write may have been applied and sent. */
  CHANGE,
  READ,
  /** A wait for peers to acknowledge a write that was already applied. */
  DELIVERY;

  <T> CompletionStage<T> told(CompletionStage<T> stage) {
    return told(stage, Function.identity());
  }

  /**
   * Maps the result and the failure in one stage, because stages are most of the cost of an
   * in-process operation.
   */
  <T, A extends @Nullable Object> CompletionStage<A> told(
      CompletionStage<T> stage, Function<T, A> answer) {
    BiFunction<T, @Nullable Throwable, A> either = (value, failure) -> {
      if (failure != null) {
        throw told(failure);
      }
      return answer.apply(value);
    };
    return stage.handle(either);
  }

  MisoException told(Throwable failure) {
    Throwable cause = failure.getCause();
    if (!(failure instanceof CompletionException) || cause == null) {
      cause = failure;
    }
    String before = this == DELIVERY ? Binding.Delivered.NOBODY_WAITS : "";
    if (cause instanceof UnavailableException) {
      return new MisoException.Unavailable(before + cause.getMessage(), cause);
    }
    if (cause instanceof NotAllowedException) {
      return new MisoException.NotAllowed(before + cause.getMessage());
    }
    if (cause instanceof UnsavedException || cause instanceof UnconfirmedException) {
      return new MisoException.Unconfirmed(before + cause.getMessage(), cause);
    }
    if (cause instanceof LimitException) {
      return new MisoException.LimitExceeded(before + cause.getMessage(), cause);
    }
    String message = before + "no response from the embedded node";
    return this == CHANGE
        ? new MisoException.Unconfirmed(
            message + "; the change may or may not have been applied", cause)
        : new MisoException.Unavailable(message, cause);
  }
}
