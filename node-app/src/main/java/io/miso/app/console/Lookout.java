package io.miso.app.console;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import io.miso.app.process.Stopwatch;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.MisoNode;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Polls a node's status at most once per second, however many viewers there are, and records its
 * history. Polling continues for half an hour after the last request, so that a returning viewer
 * sees what happened. Thread-safe.
 */
final class Lookout {
  private static final Duration FRESH = Duration.ofSeconds(1);
  private static final Duration UNWATCHED = Duration.ofMinutes(30);

  private final MisoNode node;
  private final History history;
  private @Nullable CompletionStage<StatusResponse> latest;
  private Stopwatch sinceStatus = Stopwatch.start();
  private Stopwatch sinceLook = Stopwatch.start();
  private @Nullable Cancellable timer;

  Lookout(MisoNode node, History history) {
    this.node = node;
    this.history = history;
  }

  History history() {
    return history;
  }

  /** Returns the status for a viewer, and keeps the polling active. */
  synchronized CompletionStage<StatusResponse> look() {
    sinceLook = Stopwatch.start();
    if (timer == null) {
      ActorSystem<?> system = node.system();
      Duration step = Duration.ofMillis(History.STEP_MS);
      timer = system
          .scheduler()
          .scheduleWithFixedDelay(step, step, this::goOn, system.executionContext());
    }
    return status();
  }

  private synchronized void goOn() {
    if (timer != null && sinceLook.elapsed().compareTo(UNWATCHED) > 0) {
      timer.cancel();
      timer = null;
    } else {
      var unused = status();
    }
  }

  private CompletionStage<StatusResponse> status() {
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
