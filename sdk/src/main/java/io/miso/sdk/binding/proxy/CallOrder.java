package io.miso.sdk.binding.proxy;

import io.miso.sdk.MisoException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the calls of a client in order while some of them wait for a {@link Lookup}. A call waits only until the earlier ones are sent, so calls stay pipelined.
 */
final class CallOrder {

  static final int MAX_WAITING = 100_000;
  private static final long FLUSH_TIMEOUT_MS = 2_000;

  private record Waiting(CompletableFuture<?> ready, Runnable send) {}

  /** Invariant: a call stays in the queue until it has been sent. */
  private final Deque<Waiting> queue = new ArrayDeque<>();

  final LookupWindow lookups = new LookupWindow();

  private volatile @Nullable Waiting last;
  private boolean isSending;

  boolean isIdle() {
    return last == null;
  }

  /** Makes a call once all earlier ones are sent; usually immediately. */
  <T extends @Nullable Object> CompletionStage<T> next(Supplier<CompletionStage<T>> call) {
    Waiting previous = last;
    return previous == null ? call.get() : enqueue(previous.ready(), call);
  }

  /** Makes a call once its input is known and all earlier calls are sent. */
  <I, T extends @Nullable Object> CompletionStage<T> after(
      CompletionStage<I> input, Function<I, CompletionStage<T>> call) {
    return enqueue(input.toCompletableFuture(), () -> input.thenCompose(call));
  }

  /** Waits briefly until the calls so far are sent. A client does so before it closes. */
  void flush() {
    if (isIdle()) {
      return;
    }
    // The binding's stages refuse to block on its I/O thread, on which a client may be closed.
    CompletableFuture<Boolean> sent = new CompletableFuture<>();
    next(() -> CompletableFuture.completedFuture(sent.complete(true)));
    sent.completeOnTimeout(false, FLUSH_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
  }

  private <T extends @Nullable Object> CompletionStage<T> enqueue(
      CompletableFuture<?> ready, Supplier<CompletionStage<T>> call) {
    // Derived from a stage of the binding, so that the binding's guard applies to a wait.
    CompletableFuture<Boolean> turn = ready.newIncompleteFuture();
    CompletionStage<T> result = turn.thenCompose(now -> call.get());
    synchronized (this) {
      if (queue.size() >= MAX_WAITING) {
        return CompletableFuture.failedFuture(new MisoException.Unavailable(
            "the call was not sent, because " + MAX_WAITING
                + " calls are waiting for the node; retry later",
            null));
      }
      Waiting waiting = new Waiting(ready, () -> turn.complete(true));
      queue.add(waiting);
      last = waiting;
    }
    CompletionStage<?> trigger = ready;
    trigger.whenComplete((input, failure) -> sendReady());
    return result;
  }

  private void sendReady() {
    for (Waiting first = claim(); first != null; first = claim()) {
      first.send().run();
      release();
    }
  }

  private synchronized @Nullable Waiting claim() {
    Waiting first = queue.peek();
    if (isSending || first == null || !first.ready().isDone()) {
      return null;
    }
    isSending = true;
    return first;
  }

  private synchronized void release() {
    isSending = false;
    queue.remove();
    last = queue.peekLast();
  }
}
