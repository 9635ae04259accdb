package io.miso.node.endpoint;

import akka.Done;
import akka.NotUsed;
import akka.stream.BoundedSourceQueue;
import akka.stream.javadsl.Source;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether a node serves, for those who ask and those who watch; all its services together. It does once it is ready, and until it leaves. */
final class Health {
  private static final Logger LOG = LoggerFactory.getLogger(Health.class);

  /** A node changes twice at most while it is watched. */
  private static final int CHANGES = 4;

  private final Set<BoundedSourceQueue<HealthCheckResponse>> watchers = new LinkedHashSet<>();
  private ServingStatus status = ServingStatus.NOT_SERVING;
  private boolean left;

  synchronized void ready() {
    if (!left) {
      change(ServingStatus.SERVING);
    }
  }

  /** Watchers are told, and their streams end, so that connections can be closed. */
  synchronized void leave() {
    left = true;
    change(ServingStatus.NOT_SERVING);
    watchers.forEach(Health::end);
    watchers.clear();
  }

  synchronized HealthCheckResponse now() {
    return response(status);
  }

  /** What it is now, and each change until the node leaves. */
  Source<HealthCheckResponse, NotUsed> watch() {
    return Source.<HealthCheckResponse>queue(CHANGES)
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

  /** A queue whose watcher has just gone throws when it is completed. */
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
