package io.miso.node.primary;

import io.miso.node.operation.ReplyGate;
import io.miso.node.operation.SyncResult.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The gate of a function with failover, which a test opens and fails. */
public final class ManualGate implements ReplyGate {
  public static final NodeInfo STANDBY = new NodeInfo("0".repeat(32), "standby", "127.0.0.1:1");

  private final List<Consumer<Boolean>> waiting = new ArrayList<>();
  private @Nullable Boolean answer = true;

  /** Makes a node serve a function behind a new gate, which is open. */
  public static ManualGate serve(Primaries node, String function, long epoch) {
    ManualGate gate = new ManualGate();
    node.publish(
        function, new Route(Route.Kind.SERVING, assignment(function, epoch), true, null, "", gate));
    return gate;
  }

  /** Makes a node relay a function to its only peer. */
  public static void relay(Primaries node, String function, long epoch) {
    node.publish(
        function,
        new Route(
            Route.Kind.REMOTE,
            assignment(function, epoch),
            false,
            node.links().iterator().next(),
            ""));
  }

  /** Leaves a node without a primary for a function. */
  public static void suspend(Primaries node, String function, long epoch, Route.Kind kind) {
    node.publish(
        function, new Route(kind, assignment(function, epoch), false, null, "it is failing over"));
  }

  private static Assignment assignment(String function, long epoch) {
    return new Assignment(function, epoch, "primary", null, false, true);
  }

  @Override
  public synchronized void whenAnswerable(Consumer<Boolean> action) {
    if (answer == null) {
      waiting.add(action);
      notifyAll();
    } else {
      action.accept(answer);
    }
  }

  @Override
  public Optional<NodeInfo> standby() {
    return Optional.of(STANDBY);
  }

  public synchronized void hold() {
    answer = null;
  }

  /** Blocks until a number of actions wait. */
  public synchronized void awaitCalls(int count) throws InterruptedException {
    while (waiting.size() < count) {
      wait();
    }
  }

  /** Answers the waiting actions, and all later ones. */
  public synchronized void answer(boolean isAnswerable) {
    answer = isAnswerable;
    waiting.forEach(action -> action.accept(isAnswerable));
    waiting.clear();
  }
}
