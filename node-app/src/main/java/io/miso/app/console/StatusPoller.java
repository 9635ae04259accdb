package io.miso.app.console;

import akka.actor.typed.ActorSystem;
import io.miso.app.process.Stopwatch;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.MisoNode;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Records a node's history, and shares each status among the viewers of one second. Thread-safe. */
final class StatusPoller {
  private static final Duration FRESH = Duration.ofSeconds(1);

  private final MisoNode node;
  private final History history;
  private @Nullable CompletionStage<StatusResponse> latest;
  private Stopwatch sinceStatus = Stopwatch.start();

  StatusPoller(MisoNode node, History history) {
    this.node = node;
    this.history = history;
  }

  History history() {
    return history;
  }

  /** Polls until the node's actor system ends, so that the first viewer sees what happened before. */
  void start() {
    ActorSystem<?> system = node.system();
    Duration step = Duration.ofMillis(History.STEP_MS);
    system.scheduler().scheduleWithFixedDelay(step, step, this::status, system.executionContext());
  }

  synchronized CompletionStage<StatusResponse> status() {
    CompletionStage<StatusResponse> known = latest;
    if (known != null && sinceStatus.elapsed().compareTo(FRESH) < 0) {
      return known;
    }
    sinceStatus = Stopwatch.start();
    CompletionStage<StatusResponse> asked = node.operations().status().thenApply(status -> {
      history.add(status);
      return status;
    });
    latest = asked;
    return asked;
  }
}
