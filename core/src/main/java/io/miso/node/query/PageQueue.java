package io.miso.node.query;

import io.miso.node.operation.BusyException;
import io.miso.node.operation.QueryResult;
import io.miso.node.operation.UnavailableException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs the queries of one function. A few run at once, a step each in turn, which bounds their heap and their share of the actor. */
final class PageQueue {
  static final int MAX_RUNNING = 4;
  static final int MAX_WAITING = 1_000;

  /** The caller of an older query has given up, or is about to. */
  private static final long MAX_WAIT_MS = 5_000;

  private record Waiting(
      Supplier<PageTask> task, CompletableFuture<QueryResult> reply, long sinceMs) {}

  private final QueryScope scope;
  private final Runnable emptied;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private int running;

  PageQueue(QueryScope scope, Runnable emptied) {
    this.scope = scope;
    this.emptied = emptied;
  }

  void add(Supplier<PageTask> task, CompletableFuture<QueryResult> reply) {
    if (waiting.size() >= MAX_WAITING) {
      reply.completeExceptionally(busy());
      return;
    }
    waiting.add(new Waiting(task, reply, scope.clock.steadyMillis()));
    startNext();
  }

  private void startNext() {
    while (running < MAX_RUNNING && !waiting.isEmpty()) {
      Waiting next = waiting.remove();
      try {
        if (scope.clock.steadyMillis() - next.sinceMs() > MAX_WAIT_MS) {
          throw busy();
        }
        PageTask task = next.task().get();
        running++;
        scope.execute(() -> step(task, next.reply()));
      } catch (RuntimeException failure) {
        next.reply().completeExceptionally(forCaller(failure));
      }
    }
    if (running == 0) {
      emptied.run();
    }
  }

  private void step(PageTask task, CompletableFuture<QueryResult> reply) {
    try {
      QueryResult result = task.step();
      if (result == null) {
        scope.execute(() -> step(task, reply));
        return;
      }
      scope.whenVisible(() -> reply.complete(result));
    } catch (RuntimeException failure) {
      reply.completeExceptionally(forCaller(failure));
    }
    running--;
    startNext();
  }

  /** A disk that cannot be read is no fault of the query, and another node can answer it. */
  static RuntimeException forCaller(RuntimeException failure) {
    return failure instanceof UncheckedIOException unreadable
        ? new UnavailableException(
            "this node cannot read its data directory: " + unreadable.getCause())
        : failure;
  }

  private static BusyException busy() {
    return new BusyException(
        "the query has not run, because too many others of this function are waiting; try again, and create indexes for slow queries");
  }
}
