package io.miso.redis.admin;

import io.miso.node.engine.Databases;
import io.miso.redis.command.Call;
import io.miso.redis.command.Flag;
import io.miso.redis.context.ServerContext;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.concurrent.CompletableFuture;

/** {@code SAVE} and {@code SHUTDOWN}. */
final class NodeCommands {
  private static final Reply NOT_SAVED =
      new Reply.Failure("ERR the node cannot write to its disk; see the node's log");
  private static final Reply NO_SHUTDOWN = new Reply.Failure(
      "ERR a Redis client cannot stop a MISO node; stop its service, or send SIGTERM to its process");

  private NodeCommands() {}

  static void register(ServerContext context, ServerGroup server) {
    server.add(
        "save",
        1,
        call -> save(call, context.node().databases()),
        "Waits until all earlier writes are on the node's disk. Fails if the node has no storage.",
        Flag.NOSCRIPT,
        Flag.NO_MULTI);
    server.add(
        "shutdown",
        -1,
        call -> NO_SHUTDOWN,
        "Fails, because the node also serves other functions. Send SIGTERM to its process instead.",
        Flag.NOSCRIPT,
        Flag.NO_MULTI);
  }

  static Reply save(Call call, Databases databases) {
    if (!databases.hasStorage()) {
      throw new RedisException(
          "ERR the node has no storage (settings miso.storage.directory and miso.storage.mode)");
    }
    return call.defer(() -> {
      CompletableFuture<Reply> reply = new CompletableFuture<>();
      databases.whenDurable(isDurable -> reply.complete(isDurable ? Reply.OK : NOT_SAVED));
      return reply;
    });
  }
}
