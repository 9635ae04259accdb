package io.miso.redis.server;

import io.miso.redis.command.Command;
import io.miso.redis.command.Flag;
import java.util.Set;

/** The commands that a Redis accepts while it loads its data. They run on the client's node while their function is unavailable. */
final class LoadingCommands {
  private static final Set<String> GROUPS = Set.of("connection", "pubsub", "transactions");

  /** Each name includes its subcommands. */
  private static final Set<String> NAMES = Set.of(
      "acl",
      "command",
      "commandlog",
      "config",
      "info",
      "lastsave",
      "latency",
      "monitor",
      "readonly",
      "readwrite",
      "role",
      "shutdown",
      "slowlog",
      "time");

  private LoadingCommands() {}

  static boolean include(Server server, Session session, Command command) {
    CommandQueue queue = session.queue;
    if (queue == null || !command.name().equals("exec")) {
      return include(command);
    }
    // The transaction may have begun before the outage.
    return server.watches.keysOf(session).isEmpty()
        && queue.commands().stream().allMatch(each -> include(each.entry().command()));
  }

  private static boolean include(Command command) {
    String name = command.name();
    int end = name.indexOf('|');
    return command.has(Flag.NO_AUTH)
        || name.endsWith("|help")
        || NAMES.contains(end < 0 ? name : name.substring(0, end))
        || (GROUPS.contains(command.group()) && !name.equals("ping"));
  }
}
