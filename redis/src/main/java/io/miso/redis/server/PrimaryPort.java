package io.miso.redis.server;

import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Primaries;
import io.miso.redis.context.MovableState;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the events of the node's primaries to the event loop. */
final class PrimaryPort implements Primaries.Port {
  private static final Logger LOG = LoggerFactory.getLogger(PrimaryPort.class);

  private static final long MOVE_POLL_MS = 5;
  private static final long MAX_MOVE_MS = 1_000;

  private final Server server;
  private final AtomicBoolean isChangeDue = new AtomicBoolean();
  private final AtomicBoolean isReceiptDue = new AtomicBoolean();

  PrimaryPort(Server server) {
    this.server = server;
  }

  @Override
  public void changed() {
    once(isChangeDue, () -> {
      server.gates.routesChanged();
      server.tunnels.checkLinks();
      server.parameters.sendSoon();
      server.context.movableStates().forEach(MovableState::routesChanged);
      server.sessions().forEach(server.routing::routeChanged);
    });
  }

  @Override
  public void received() {
    once(isReceiptDue, () -> server.tunnels.receive(server.primaries().links()));
  }

  private void once(AtomicBoolean isDue, Runnable task) {
    if (!isDue.getAndSet(true)) {
      server.context.execute(() -> {
        isDue.set(false);
        task.run();
      });
    }
  }

  @Override
  public void whenClientsMoved(String function, Runnable action) {
    long deadlineMs = server.clock.steadyMillis() + MAX_MOVE_MS;
    server.context.execute(() -> awaitClients(function, deadlineMs, action));
  }

  private void awaitClients(String function, long deadlineMs, Runnable action) {
    if (server.clock.steadyMillis() >= deadlineMs
        || server.sessions().stream()
            .filter(session -> session.function().equals(function))
            .allMatch(server.routing::hasMoved)) {
      action.run();
    } else {
      var unused =
          server.context.schedule(MOVE_POLL_MS, () -> awaitClients(function, deadlineMs, action));
    }
  }

  @Override
  public void transfer(String function, PeerLink successor, Runnable action) {
    if (!successor.identity().hasRedisPort()) {
      action.run();
      return;
    }
    server.context.execute(() -> {
      long nowMs = server.clock.millis();
      server
          .databases()
          .whenExpired(() -> send(
              successor,
              server.context.export(function).toBuilder()
                  .setExpiredUntilMs(nowMs)
                  .build(),
              action));
    });
  }

  private void send(PeerLink successor, FunctionState state, Runnable action) {
    server.tunnels.transfer(successor, state, isTaken -> {
      if (!isTaken) {
        LOG.warn(
            "{} has not taken the scripts and cursors of function '{}'",
            successor.identity(),
            state.getFunction());
      }
      action.run();
    });
  }
}
