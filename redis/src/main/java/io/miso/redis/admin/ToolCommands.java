package io.miso.redis.admin;

import io.miso.crdt.Crdt;
import io.miso.node.engine.table.HeapEstimate;
import io.miso.redis.command.Call;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;

/** The short questions of clients and monitoring tools. Features that MISO lacks get the replies of a Valkey server that has them disabled. */
final class ToolCommands {
  private static final Reply ROLE =
      Reply.array(Reply.text("master"), Reply.ZERO, Reply.EMPTY_ARRAY);

  private static final Reply DEBUG_DISABLED = new Reply.Failure(
      "ERR DEBUG command not allowed. If the enable-debug-command option is set to \"local\", you can run it from a local connection, otherwise you need to set this option in the configuration file, and then restart the server.");

  private static final Reply CLUSTER_DISABLED =
      new Reply.Failure("ERR This instance has cluster support disabled");

  private ToolCommands() {}

  static void register(ServerGroup server) {
    server.add(
        "time",
        1,
        ToolCommands::time,
        "Returns the node's time in seconds and microseconds, to the millisecond.",
        Flag.FAST);
    server.add(
        "role",
        1,
        call -> ROLE,
        "Returns the role master and lists no replicas, because every node accepts writes.",
        Flag.NOSCRIPT,
        Flag.FAST);
    server.add(
        "module|list",
        2,
        call -> Reply.EMPTY_ARRAY,
        "Returns an empty list, because MISO has no modules.",
        Flag.NOSCRIPT);
    server.add(
        "acl|whoami",
        2,
        call -> Reply.bulk(call.client().function().getBytes(StandardCharsets.UTF_8)),
        "Returns the client's function, which is its user name.",
        Flag.NOSCRIPT);
    server.add(
        "debug",
        -2,
        call -> DEBUG_DISABLED,
        "Fails, as in a Valkey server that has it disabled.",
        Flag.NOSCRIPT);
    server.add(
        "cluster",
        -2,
        call -> CLUSTER_DISABLED,
        "Fails, because MISO does not use the Redis Cluster protocol.",
        Flag.NOSCRIPT);
    server
        .table()
        .group("server")
        .read(
            "memory|usage",
            -3,
            KeySpec.range(2, 2, 1),
            ToolCommands::memoryUsage,
            "Estimates the heap that a key takes while it is in memory, with its value and metadata. For a large collection, it includes the pages on disk.");
  }

  private static Reply time(Call call) {
    long nowMs = call.db().repeatableNowMs();
    return Reply.array(
        Reply.text(Long.toString(nowMs / 1000)), Reply.text(Long.toString(nowMs % 1000 * 1000)));
  }

  private static Reply memoryUsage(Call call) {
    for (int i = 3; i < call.size(); i += 2) {
      if (!call.option(i).equals("samples") || i + 1 == call.size() || call.integer(i + 1) < 0) {
        throw RedisException.syntax();
      }
    }
    Crdt<?> value = call.db().find(call.key(2));
    // Pages on disk count too: exports and other tools choose their page size by this number.
    return value == null
        ? Reply.NULL
        : Reply.of(call.arg(2).length + Math.max(HeapEstimate.of(value), value.weight()));
  }
}
