package io.miso.node.endpoint;

import akka.Done;
import akka.NotUsed;
import akka.stream.BoundedSourceQueue;
import akka.stream.OverflowStrategy;
import akka.stream.javadsl.Source;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's health, for checks and watches. All services share one status: serving while the
 * node is ready.
 */
final class Health {
  private static final Logger LOG = LoggerFactory.getLogger(Health.class);

  /** A watcher that falls further behind skips the oldest changes. */
  private static final int CHANGES = 4;

  private final Set<BoundedSourceQueue<HealthCheckResponse>> watchers = new LinkedHashSet<>();
  private ServingStatus status = ServingStatus.NOT_SERVING;
  private boolean left;

  synchronized void setServing(boolean isServing) {
    if (!left) {
      change(isServing ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }
  }

  /** Notifies the watchers and ends their streams, so that their connections can be closed. */
  synchronized void leave() {
    left = true;
    change(ServingStatus.NOT_SERVING);
    watchers.forEach(Health::end);
    watchers.clear();
  }

  synchronized HealthCheckResponse now() {
    return response(status);
  }

  /** Returns the current status, followed by each change until the node leaves. */
  Source<HealthCheckResponse, NotUsed> watch() {
    return Source.<HealthCheckResponse>queue(CHANGES)
        .buffer(CHANGES, OverflowStrategy.dropHead())
        .mapMaterializedValue(this::watched)
        .watchTermination(this::unwatchedAfter);
  }

  private synchronized BoundedSourceQueue<HealthCheckResponse> watched(
      BoundedSourceQueue<HealthCheckResponse> watcher) {
    watcher.offer(response(status));
    if (left) {
      end(watcher);
    } else {
      watchers.add(watcher);
    }
    return watcher;
  }

  private NotUsed unwatchedAfter(
      BoundedSourceQueue<HealthCheckResponse> watcher, CompletionStage<Done> end) {
    end.whenComplete((done, failure) -> unwatched(watcher));
    return NotUsed.getInstance();
  }

  private synchronized void unwatched(BoundedSourceQueue<HealthCheckResponse> watcher) {
    watchers.remove(watcher);
  }

  /** Completing a queue throws if its watcher has just disconnected. */
  private static void end(BoundedSourceQueue<HealthCheckResponse> watcher) {
    try {
      watcher.complete();
    } catch (IllegalStateException alreadyEnded) {
      LOG.debug("a health watcher had already disconnected");
    }
  }

  private void change(ServingStatus next) {
    if (status != next) {
      status = next;
      watchers.forEach(watcher -> watcher.offer(response(next)));
    }
  }

  static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }
}
