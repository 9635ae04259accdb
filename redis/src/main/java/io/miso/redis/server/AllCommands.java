package io.miso.redis.server;

import io.miso.redis.admin.AdminCommands;
import io.miso.redis.command.CommandTable;
import io.miso.redis.context.ServerContext;
import io.miso.redis.geo.GeoCommands;
import io.miso.redis.hashes.HashCommands;
import io.miso.redis.hll.HyperLogLogCommands;
import io.miso.redis.keys.KeyCommands;
import io.miso.redis.list.ListCommands;
import io.miso.redis.pubsub.PubSubCommands;
import io.miso.redis.replication.WaitCommand;
import io.miso.redis.scripting.ScriptCommands;
import io.miso.redis.sets.SetCommands;
import io.miso.redis.stream.StreamCommands;
import io.miso.redis.strings.StringCommands;
import io.miso.redis.zset.SortedSetCommands;

/** Registers every family of commands. */
public final class AllCommands {

  private AllCommands() {}

  /** Returns the context of a server that has not started, with all commands in its table. */
  public static ServerContext register() {
    ServerContext context = new ServerContext();
    CommandTable table = context.table();

    // Connections and transactions
    ConnectionCommands.register(table);
    ClientCommands.register(table);
    TrackingCommands.register(table);
    TransactionCommands.register(table);

    // Keys, strings, bitmaps, hashes and sets
    KeyCommands.register(context, object -> context.node().operations().deleteObject(object));
    StringCommands.register(table);
    HashCommands.register(table);
    SetCommands.register(table);

    // Sorted sets, geo, lists and HyperLogLog
    SortedSetCommands.register(table);
    GeoCommands.register(table);
    ListCommands.register(table);
    HyperLogLogCommands.register(table);

    // Streams
    StreamCommands.register(table);

    // Scripts and functions
    ScriptCommands.register(context);

    // Pub/sub, keyspace events and replication
    PubSubCommands.register(context);
    WaitCommand.register(context);

    // Introspection and configuration
    Monitors.register(table);
    AdminCommands.register(context);

    return context;
  }
}
