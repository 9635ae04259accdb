package io.miso.node.endpoint.call;

import akka.http.javadsl.model.HttpResponse;
import akka.stream.Materializer;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.Deadline;
import java.time.Duration;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Fails calls that have no response by their deadline. It checks all waiting calls together, every
 * few milliseconds while there are any. A timer per call would cost more than the call, and would
 * stay scheduled after the response.
 */
final class WaitingCalls {
  /** Clients enforce their deadlines themselves, so the node may be this late. */
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(10);

  private record Call(CompletableFuture<HttpResponse> answer, Deadline deadline) {}

  private final Materializer materializer;
  private final NodeClock clock;
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean looking = new AtomicBoolean();

  WaitingCalls(Materializer materializer, NodeClock clock) {
    this.materializer = materializer;
    this.clock = clock;
  }

  /** Completes the response with a deadline status unless it is complete by the deadline. */
  void add(CompletableFuture<HttpResponse> answer, Deadline deadline) {
    calls.add(new Call(answer, deadline));
    lookLater();
  }

  private void lookLater() {
    if (!looking.get() && looking.compareAndSet(false, true)) {
      var unused = clock.after(
          LOOK_INTERVAL.toMillis(), () -> materializer.executionContext().execute(this::look));
    }
  }

  private void look() {
    for (Iterator<Call> each = calls.iterator(); each.hasNext(); ) {
      Call call = each.next();
      if (call.answer().isDone()) {
        each.remove();
      } else if (call.deadline().isPast(clock)) {
        each.remove();
        call.answer().complete(Statuses.response(Statuses.late(), materializer.system()));
      }
    }
    looking.set(false);
    if (!calls.isEmpty()) {
      lookLater();
    }
  }
}
