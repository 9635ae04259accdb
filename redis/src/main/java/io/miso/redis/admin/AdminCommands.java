package io.miso.redis.admin;

import io.miso.redis.context.ServerContext;

/** Registers the commands that describe and configure the server. */
public final class AdminCommands {

  private AdminCommands() {}

  /** Call this after all other families have registered, because it adds their missing {@code HELP} subcommands. */
  public static void register(ServerContext context) {
    ServerGroup server = new ServerGroup(context.table());
    SlowLog slowLog = new SlowLog(context.config());
    context.setCommandListener(slowLog);
    Parameters.define(context);
    context.onStart(() -> StoredParameters.attach(context));
    new InfoCommand(context).register(server);
    new ConfigCommands(context).register(server);
    new CommandCommands(context.table()).register();
    slowLog.register(server);
    ToolCommands.register(server);
    LatencyCommands.register(context, server);
    NodeCommands.register(context, server);
    HelpCommands.addMissing(context.table());
  }
}
