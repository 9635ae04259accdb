package io.miso.testing.relay;

import io.miso.node.identity.NodeClock;
import io.miso.node.simulation.SimulatedNode;
import io.miso.redis.context.ServerLoop;
import io.miso.redis.server.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** The production Redis server of a simulated node, in virtual time. Call the methods on the actors' thread. */
final class SimulatedPort implements ServerLoop {
  private final NodeClock clock;
  private final Server server;
  private boolean isDead;

  SimulatedPort(SimulatedNode node) {
    clock = node.clock();
    server = new Server(node.databaseHost(), this, 0);
  }

  SimulatedSocket connect() {
    SimulatedSocket socket = new SimulatedSocket(this);
    try {
      server.connections().add(socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return socket;
  }

  CompletableFuture<Void> drain() {
    return server.drain().toCompletableFuture();
  }

  void stop() {
    server.stop();
  }

  /** Runs no further task, like a killed process. */
  void kill() {
    isDead = true;
  }

  boolean isDead() {
    return isDead;
  }

  @Override
  public NodeClock clock() {
    return clock;
  }

  @Override
  public void execute(Runnable task) {
    var unused = schedule(0, task);
  }

  @Override
  public Future<?> schedule(long delayMs, Runnable task) {
    return clock.after(delayMs, () -> {
      if (!isDead) {
        task.run();
      }
    });
  }

  @Override
  public void cancelTimers() {
    kill();
  }

  /** Simulated peers do not use this loop. */
  @Override
  public void servePeers() {}
}
