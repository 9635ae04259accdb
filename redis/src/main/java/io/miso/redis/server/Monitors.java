package io.miso.redis.server;

import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.resp.Reply;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The clients that have sent {@code MONITOR}, by function. */
final class Monitors {
  private final Map<String, Set<Session>> monitors = new HashMap<>();

  static void register(CommandTable table) {
    table
        .group("server")
        .add(
            "monitor",
            1,
            KeySpec.NONE,
            Monitors::monitor,
            "Streams the commands of the client's function, without passwords.",
            "Shows only the commands that this node executes, and not the writes of peers or SDKs.",
            Flag.NOSCRIPT,
            Flag.NO_MULTI);
  }

  private static Reply monitor(Call call) {
    Invocation invocation = Invocation.of(call);
    call.afterCommit(() -> invocation.server().monitors.add(invocation.session()));
    return Reply.OK;
  }

  void add(Session session) {
    if (!session.details.isMonitor) {
      session.details.isMonitor = true;
      String function = session.function();
      monitors.computeIfAbsent(function, absent -> new LinkedHashSet<>()).add(session);
      session.onReset(() -> {
        session.details.isMonitor = false;
        monitors.computeIfPresent(
            function, (same, all) -> all.remove(session) && all.isEmpty() ? null : all);
      });
    }
  }

  /** Returns the clients that see a session's commands. */
  Set<Session> of(Session session) {
    return monitors.isEmpty() || !session.isAuthenticated()
        ? Set.of()
        : monitors.getOrDefault(session.function(), Set.of());
  }
}
