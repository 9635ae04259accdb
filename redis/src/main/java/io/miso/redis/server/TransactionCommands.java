package io.miso.redis.server;

import io.miso.node.engine.NotReadyException;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.DiscardedException;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.command.TimeLimit;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplySizes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** {@code MULTI} and the commands around it. The {@link Dispatcher} queues the commands of a transaction. */
final class TransactionCommands {

  private static final String CONNECTION_ONLY = ConnectionCommands.CONNECTION_ONLY;

  private TransactionCommands() {}

  static void register(CommandTable table) {
    CommandTable.Group group = table.group("transactions");
    group.add(
        "multi",
        1,
        KeySpec.NONE,
        TransactionCommands::multi,
        "Starts to queue commands for EXEC.",
        CONNECTION_ONLY,
        Flag.NOSCRIPT,
        Flag.NO_MULTI,
        Flag.FAST);
    group.add(
        "exec",
        1,
        KeySpec.NONE,
        TransactionCommands::exec,
        "Executes the queued commands atomically, unless a watched key has changed.",
        "Atomic on this node. It does not exclude concurrent writes on other nodes.",
        Flag.NOSCRIPT);
    group.add(
        "discard",
        1,
        KeySpec.NONE,
        TransactionCommands::discard,
        "Discards the queued commands and forgets the watched keys.",
        CONNECTION_ONLY,
        Flag.NOSCRIPT,
        Flag.FAST);
    group.add(
        "watch",
        -2,
        KeySpec.ALL,
        TransactionCommands::watch,
        "Makes the next EXEC fail if one of the keys changes before it.",
        "Detects a peer's write only once it has arrived, so it is no compare-and-set across nodes.",
        Flag.NOSCRIPT,
        Flag.NO_MULTI,
        Flag.FAST);
    group.add(
        "unwatch",
        1,
        KeySpec.NONE,
        TransactionCommands::unwatch,
        "Forgets the watched keys.",
        CONNECTION_ONLY,
        Flag.NOSCRIPT,
        Flag.FAST);
  }

  private static Reply multi(Call call) {
    Session session = Invocation.of(call).session();
    call.afterCommit(() -> session.queue = new CommandQueue());
    return Reply.OK;
  }

  /** {@link Execution} ends the transaction, whatever the outcome. */
  private static Reply exec(Call call) {
    Invocation exec = Invocation.of(call);
    try {
      return executeQueue(exec);
    } finally {
      exec.monitor();
    }
  }

  private static Reply executeQueue(Invocation exec) {
    CommandQueue queue = exec.session().queue;
    if (queue == null) {
      throw new RedisException("ERR EXEC without MULTI");
    }
    if (queue.isAborted()) {
      throw new RedisException("EXECABORT Transaction discarded because of previous errors.");
    }
    WatchedKeys watches = exec.server().watches;
    for (DatabaseKey watched : watches.keysOf(exec.session())) {
      // Reading a key that has just expired reports the expiry.
      exec.db(watched.database().databaseIndex()).find(watched.key());
    }
    if (watches.isDirty(exec.session())) {
      return Reply.NULL_ARRAY;
    }
    int selected = exec.selected();
    try {
      return executeAll(exec, queue);
    } catch (NotReadyException e) {
      // Waiting for one key after the other would take a run per key.
      exec.select(selected);
      queue.commands().forEach(queued -> exec.request(queued.entry().command(), queued.args()));
      throw e;
    }
  }

  private static Reply executeAll(Invocation exec, CommandQueue queue) {
    long spareBytes = exec.server().context.settings().clientBufferBytes();
    List<Reply> replies = new ArrayList<>(queue.commands().size());
    LongSupplier nanoTime = () -> exec.server().clock.steadyMicros() * 1000;
    TimeLimit limit = TimeLimit.of(exec, nanoTime);
    for (CommandQueue.Queued queued : queue.commands()) {
      if (!replies.isEmpty() && limit.isExceeded(nanoTime.getAsLong())) {
        throw DiscardedException.of(
            true,
            "it ran for more than " + TimeLimit.MAX.toMillis()
                + " ms. Split it into smaller transactions");
      }
      Reply reply = exec.executeNested(queued.entry(), queued.args(), exec.protocol());
      spareBytes -= ReplySizes.of(reply, spareBytes);
      if (spareBytes < 0) {
        throw new DiscardedException(
            new Reply.Failure(
                "EXECABORT Transaction discarded because of: its replies are too large (setting miso.redis.client-buffer)"));
      }
      if (reply instanceof Reply.Failure failure) {
        exec.afterCommit(() -> exec.server().statistics.countError(failure.text()));
      }
      replies.add(reply);
    }
    return new Reply.Array(replies);
  }

  private static Reply discard(Call call) {
    Session session = Invocation.of(call).session();
    if (session.queue == null) {
      throw new RedisException("ERR DISCARD without MULTI");
    }
    call.afterCommit(session::endTransaction);
    return Reply.OK;
  }

  private static Reply watch(Call call) {
    Invocation watch = Invocation.of(call);
    WatchedKeys watches = watch.server().watches;
    if (!watch.server().primaries().route(call.client().function()).isLocal()) {
      // Only the primary can watch the keys.
      call.afterCommit(() -> watches.markDirty(watch.session()));
      return Reply.OK;
    }
    for (Key key : call.keys(1, call.size())) {
      // An expiry that is due, or the initial fetch, must not count as a later change.
      call.db().find(key);
      DatabaseKey watched = new DatabaseKey(call.db().object(), key);
      if (!watches.keysOf(watch.session()).contains(watched)) {
        call.reserve(watched.heapBytes());
        call.afterCommit(() -> watches.watch(watch.session(), watched));
      }
    }
    return Reply.OK;
  }

  private static Reply unwatch(Call call) {
    Invocation unwatch = Invocation.of(call);
    call.afterCommit(() -> unwatch.server().watches.unwatch(unwatch.session()));
    return Reply.OK;
  }
}
