package io.miso.redis.server;

import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.primary.Assignment;
import io.miso.node.primary.PeerLink;
import io.miso.redis.context.RuntimeConfig;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Sends peers the parameters of the functions that have a primary. At most one state per peer and function is in flight. */
final class ParameterExchange {
  private record Recipient(PeerLink link, String function) {}

  /** A primary's values win ties, so each new assignment repeats the state. */
  private record Version(FunctionState state, Assignment assignment) {}

  private final Server server;
  private final Map<Recipient, Version> confirmed = new HashMap<>();
  private final Set<Recipient> awaited = new HashSet<>();
  private boolean isDue;

  ParameterExchange(Server server) {
    this.server = server;
  }

  void start() {
    RuntimeConfig config = server.context.config();
    config.names().forEach(name -> config.observe(name, (function, value) -> sendSoon()));
  }

  /** Returns false if this node does not know of the function's primary yet. */
  boolean received(PeerLink from, FunctionState state) {
    if (!server.primaries().hasPrimary(state.getFunction())) {
      return false;
    }
    server
        .context
        .parameters()
        .merge(
            state, from.identity().id().equals(assignment(state.getFunction()).node()));
    return true;
  }

  /** Sends each peer the states that it has not confirmed. */
  void sendSoon() {
    if (!isDue) {
      isDue = true;
      server.context.execute(this::send);
    }
  }

  private void send() {
    isDue = false;
    confirmed.keySet().removeIf(recipient -> recipient.link.isClosed());
    for (String function : server.context.parameters().functions()) {
      if (server.primaries().hasPrimary(function)) {
        Version version =
            new Version(server.context.parameters().of(function), assignment(function));
        server.primaries().links().stream()
            .filter(link -> link.isReachable() && link.identity().hasRedisPort())
            .forEach(link -> send(new Recipient(link, function), version));
      }
    }
  }

  private void send(Recipient recipient, Version version) {
    if (!version.equals(confirmed.get(recipient)) && awaited.add(recipient)) {
      server.tunnels.share(recipient.link, version.state, isTaken -> {
        awaited.remove(recipient);
        if (isTaken) {
          confirmed.put(recipient, version);
          sendSoon();
        }
      });
    }
  }

  private Assignment assignment(String function) {
    return server.primaries().route(function).assignment();
  }
}
