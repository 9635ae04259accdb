package io.miso.bench.load;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends asynchronous requests from the calling thread. Each method returns once all responses have arrived, and sends no more after an error.
 *
 * @param size the maximum number of requests in flight
 */
public record Window(int size) {

  /** Sends a number of requests. The function gets the index of each, which starts at 0. */
  public void send(int count, IntFunction<CompletionStage<?>> request)
      throws ExecutionException, InterruptedException {
    var unused = sendWhile(sent -> sent < count, request);
  }

  /** Returns the number of requests, which is at least one. */
  public int sendFor(Duration length, IntFunction<CompletionStage<?>> request)
      throws ExecutionException, InterruptedException {
    return sendFor(length, Integer.MAX_VALUE, request);
  }

  /** Like {@link #sendFor(Duration, IntFunction)}, but ends early after a number of requests. */
  public int sendFor(Duration length, int maxCount, IntFunction<CompletionStage<?>> request)
      throws ExecutionException, InterruptedException {
    long end = System.nanoTime() + length.toNanos();
    return sendWhile(
        sent -> sent == 0 || (sent < maxCount && System.nanoTime() - end < 0), request);
  }

  private int sendWhile(IntPredicate hasNext, IntFunction<CompletionStage<?>> request)
      throws ExecutionException, InterruptedException {
    Semaphore free = new Semaphore(size);
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    int sent = 0;
    while (failure.get() == null && hasNext.test(sent)) {
      free.acquire();
      request.apply(sent++).whenComplete((response, error) -> {
        if (error != null) {
          failure.compareAndSet(
              null, error instanceof CompletionException ? error.getCause() : error);
        }
        free.release();
      });
    }
    free.acquire(size);
    if (failure.get() != null) {
      throw new ExecutionException(failure.get());
    }
    return sent;
  }
}
