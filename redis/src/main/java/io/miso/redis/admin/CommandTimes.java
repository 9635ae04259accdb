package io.miso.redis.admin;

import io.miso.node.identity.NodeClock;
import io.miso.redis.command.Client;
import io.miso.redis.command.Command;
import io.miso.redis.context.CommandListener;
import io.miso.redis.context.ServerContext;
import io.miso.redis.context.Statistics;
import java.util.HashMap;
import java.util.Map;

/** Times commands. That costs two readings of the clock per command, so it starts only when a client asks for the times or sets a slow log. */
final class CommandTimes implements CommandListener {
  private final ServerContext context;
  private final SlowLog slowLog;
  private final Map<String, Statistics.Count> timedCalls = new HashMap<>();

  CommandTimes(ServerContext context, SlowLog slowLog) {
    this.context = context;
    this.slowLog = slowLog;
    context.config().observe(SlowLog.THRESHOLD, (function, value) -> start());
  }

  void start() {
    context.setCommandListener(this);
  }

  @Override
  public void executed(Client client, Command command, byte[][] args, long micros) {
    timedCalls.computeIfAbsent(command.name(), absent -> new Statistics.Count()).add(1);
    if (slowLog.wants(client, micros)) {
      slowLog.add(client, command, args, micros, NodeClock.system().millis());
    }
  }

  /** Returns the mean duration of a command's timed calls, or 0 if there were none. */
  double meanMicros(String command) {
    Statistics.Count calls = timedCalls.get(command);
    return calls == null
        ? 0
        : (double) context.statistics().of(command).micros().get() / calls.get();
  }

  void reset() {
    timedCalls.clear();
  }
}
