package io.miso.node.transport;

import akka.actor.typed.ActorSystem;
import akka.stream.Materializer;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Tcp;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Accepts connections at the address that a node has left, and forwards their bytes to its new
 * address.
 */
public final class PassingOn {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
  private static final int BACKLOG = 100;

  private PassingOn() {}

  /**
   * Starts forwarding, until the actor system terminates.
   *
   * @param from the node's previous address
   * @param connections limits the forwarded connections
   * @return a stage that fails if the address is in use
   */
  public static CompletionStage<?> start(
      InetSocketAddress from,
      InetSocketAddress to,
      OpenConnections connections,
      ActorSystem<?> system,
      Materializer streams) {
    Tcp tcp = Tcp.get(system);
    return tcp.bind(
            from.getAddress().getHostAddress(),
            from.getPort(),
            BACKLOG,
            List.of(connections),
            true,
            Optional.empty())
        .to(Sink.foreach(connection -> connection.handleWith(
            tcp.outgoingConnection(
                to,
                Optional.empty(),
                List.of(),
                true,
                Optional.of(CONNECT_TIMEOUT),
                Optional.empty()),
            streams)))
        .run(streams);
  }
}
