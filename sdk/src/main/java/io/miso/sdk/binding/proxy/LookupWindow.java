package io.miso.sdk.binding.proxy;

import io.miso.sdk.MisoException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Limits the lookups in flight. Each has several reads, so a burst of asynchronous calls would otherwise overflow the session's queue. */
final class LookupWindow {

  private static final int SIZE = 128;

  private final AtomicReferenceArray<CompletableFuture<?>> slots = new AtomicReferenceArray<>(SIZE);
  private final AtomicInteger count = new AtomicInteger();

  /** Starts a lookup once the previous one in its slot has ended. */
  <T> CompletionStage<T> start(Supplier<CompletionStage<T>> lookup) {
    int slot = Math.floorMod(count.getAndIncrement(), SIZE);
    CompletableFuture<?> previous = slots.get(slot);
    CompletionStage<T> started = previous == null || previous.isDone()
        ? lookup.get()
        : previous
            .handle((result, failure) -> requireAvailable(failure))
            .thenCompose(free -> lookup.get());
    slots.set(slot, started.toCompletableFuture());
    return started;
  }

  /** Fails a waiting lookup in an outage, because the timeouts of a slot would add up. */
  private static boolean requireAvailable(@Nullable Throwable failure) {
    if (failure != null && failure.getCause() instanceof MisoException.Unavailable outage) {
      throw outage;
    }
    return true;
  }
}
