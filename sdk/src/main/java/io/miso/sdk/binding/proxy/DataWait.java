package io.miso.sdk.binding.proxy;

import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Binding;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Implements {@link io.miso.sdk.Miso#awaitData}. */
final class DataWait {
  private static final long RETRY_MS = 100;

  private DataWait() {}

  static boolean await(Binding binding, Duration timeout) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    ask(binding, result);
    try {
      return result.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MisoException.Unavailable("interrupted while waiting for the function's data", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } finally {
      result.cancel(false);
    }
  }

  private static void ask(Binding binding, CompletableFuture<Boolean> result) {
    if (result.isDone()) {
      return;
    }
    binding
        .hasData()
        .thenCompose(hasData -> hasData
            ? CompletableFuture.runAsync(() -> result.complete(true), Runnable::run)
            : CompletableFuture.runAsync(
                () -> ask(binding, result),
                CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS)))
        .exceptionally(failure -> {
          result.completeExceptionally(failure);
          return null;
        });
  }
}
