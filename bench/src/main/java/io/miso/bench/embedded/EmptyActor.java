package io.miso.bench.embedded;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import io.miso.bench.comparison.LocalNodes;
import java.util.concurrent.CompletableFuture;

/** A typed actor that answers and does nothing else, in a system with the settings of a node's. */
final class EmptyActor implements AutoCloseable {

  private record Exchange(CompletableFuture<Long> reply) {}

  private final ActorSystem<Exchange> system = ActorSystem.create(
      Behaviors.receiveMessage(exchange -> {
        exchange.reply().complete(1L);
        return Behaviors.same();
      }),
      "empty",
      LocalNodes.ofSystem());

  /** Sends a message. */
  CompletableFuture<Long> exchange() {
    CompletableFuture<Long> reply = new CompletableFuture<>();
    system.tell(new Exchange(reply));
    return reply;
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
