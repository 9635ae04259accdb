package io.miso.app.console;

import io.miso.redis.RedisPort;
import io.miso.redis.context.Activity;
import io.miso.redis.context.Activity.ClientSummary;
import io.miso.redis.context.Activity.SlowCommand;
import io.miso.redis.context.Statistics;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The data that the console shows about the Redis port: its counters, clients and slow commands. */
record RedisFigures(RedisPort port) {
  static final int MOST_CLIENTS = 100;
  static final int MOST_SLOW_COMMANDS = 20;

  /** After this time, the response has only the counters, which need no event loop. */
  private static final long BUSY_MS = 1000;

  /** @param function the owner of the slow log; empty for the function of clients that do not log in */
  CompletionStage<Map<String, Object>> members(String function) {
    String shown = function.isEmpty() ? port.context().settings().function() : function;
    return port.activity(MOST_CLIENTS, shown, MOST_SLOW_COMMANDS)
        .completeOnTimeout(null, BUSY_MS, TimeUnit.MILLISECONDS)
        .thenApplyAsync(activity -> members(shown, activity));
  }

  private Map<String, Object> members(String function, @Nullable Activity activity) {
    Statistics statistics = port.context().statistics();
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("address", port.address().toString());
    members.put("defaultFunction", port.context().settings().function());
    members.put("function", function);
    members.put("commands", statistics.commands.get());
    members.put("errors", statistics.errors.get());
    members.put("hits", statistics.hits.get());
    members.put("misses", statistics.misses.get());
    members.put("expiredKeys", statistics.expiredKeys.get());
    members.put("connectedClients", statistics.connectedClients.get());
    members.put("blockedClients", statistics.blockedClients.get());
    members.put("isBusy", activity == null);
    if (activity != null) {
      members.put("clientsInAll", activity.clientsInAll());
      members.put(
          "clients", activity.clients().stream().map(RedisFigures::client).toList());
      members.put(
          "slowCommands",
          activity.slowCommands().stream().map(RedisFigures::slow).toList());
    }
    return members;
  }

  private static Map<String, Object> client(ClientSummary client) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("id", client.id());
    members.put("address", client.address());
    members.put("name", ByteText.of(client.name()));
    members.put("library", ByteText.of(client.library()));
    members.put("function", client.function());
    members.put("database", client.database());
    members.put("state", client.state().name().toLowerCase(Locale.ROOT));
    members.put("ageSeconds", client.ageSeconds());
    members.put("idleSeconds", client.idleSeconds());
    members.put("commands", client.commands());
    members.put("lastCommand", client.lastCommand());
    return members;
  }

  private static Map<String, Object> slow(SlowCommand command) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("id", command.id());
    members.put("atSeconds", command.atSeconds());
    members.put("micros", command.micros());
    members.put("arguments", command.arguments().stream().map(ByteText::of).toList());
    members.put("address", command.address());
    members.put("name", ByteText.of(command.name()));
    return members;
  }
}
