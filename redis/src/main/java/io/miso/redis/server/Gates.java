package io.miso.redis.server;

import io.miso.node.operation.ReplyGate;
import io.miso.node.primary.Route;
import io.miso.redis.command.Command;
import io.miso.redis.command.Flag;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Selects the gate for each output that can show a function's data (docs/adr/0022-durability.md). */
final class Gates {
  private final Server server;

  /** The gates under which data was last used. Another thread can replace a route before the resulting messages are queued. */
  private final Map<String, ReplyGate> used = new HashMap<>();

  Gates(Server server) {
    this.server = server;
  }

  /** Returns the gate for a command that a route has admitted. A login shows no data of the client's previous function. */
  @Nullable
  ReplyGate ofCommand(Command command, Route route) {
    ReplyGate gate = route.gate();
    if (gate == null || command.has(Flag.NO_AUTH)) {
      return server.databases().diskGate();
    }
    used.put(route.assignment().function(), gate);
    return gate;
  }

  /** Notes the gate under which the server itself has changed data. */
  void use(String function, ReplyGate gate) {
    used.put(function, gate);
  }

  /** Returns the further gate for a command that has changed data. With failover, no client reads a peer's copy. */
  @Nullable
  ReplyGate ofWrite(String function, Route route) {
    return route.hasFailover() ? null : server.context.node().nearGate(function);
  }

  /** Returns true if clients may learn of a change that no command has made. A standby's copy is not for clients. */
  boolean admitsChange(String function) {
    Route route = server.primaries().route(function);
    if (route.gate() != null) {
      used.put(function, route.gate());
    }
    return !route.hasFailover() || used.containsKey(function);
  }

  /** Returns the gate for a message, keyspace event, invalidation or line of a monitor. */
  @Nullable
  ReplyGate ofPush(String function) {
    ReplyGate gate = used.get(function);
    gate = gate == null ? server.primaries().route(function).gate() : gate;
    return gate == null ? server.databases().diskGate() : gate;
  }

  /** Runs between two commands. */
  void routesChanged() {
    used.clear();
  }
}
