package io.miso.bench.embedded;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Threads that each keep so many additions under way: they wait for the oldest answer before they begin another one. */
record Callers(int threads, int underWay) {

  /** Additions a second. */
  double add(Supplier<CompletionStage<Long>> addition, int each) {
    long began = System.nanoTime();
    CompletableFuture<?>[] callers = new CompletableFuture<?>[threads];
    for (int i = 0; i < threads; i++) {
      CompletableFuture<Void> caller = new CompletableFuture<>();
      callers[i] = caller;
      new Thread(() -> caller.completeAsync(() -> keepAdding(addition, each), Runnable::run))
          .start();
    }
    CompletableFuture.allOf(callers).join();
    return (double) each * threads / (System.nanoTime() - began) * 1e9;
  }

  private Void keepAdding(Supplier<CompletionStage<Long>> addition, int times) {
    Deque<CompletableFuture<Long>> answers = new ArrayDeque<>(underWay);
    for (int i = 0; i < times; i++) {
      if (answers.size() == underWay) {
        answers.remove().join();
      }
      answers.add(addition.get().toCompletableFuture());
    }
    answers.forEach(CompletableFuture::join);
    return null;
  }
}
