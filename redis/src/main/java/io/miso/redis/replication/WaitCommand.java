package io.miso.redis.replication;

import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SyncScope;
import io.miso.redis.command.Call;
import io.miso.redis.command.Client;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.context.ServerContext;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code WAIT} and {@code WAITPARENT}: count the peers, or the nodes of the parent site, that have acknowledged a client's writes. */
public final class WaitCommand {
  /** The results of a client's earlier calls. */
  private static final class History {
    /** One bit for each database that the client has ever written. A peer that connects later may lack any of those writes. */
    private int databases;

    private int peers;
    private @Nullable Wait latest;
  }

  private final ServerContext context;
  private final Map<Client, History> histories = new HashMap<>();

  private WaitCommand(ServerContext context) {
    this.context = context;
  }

  public static void register(ServerContext context) {
    WaitCommand commands = new WaitCommand(context);
    CommandTable.Group group = context.table().group("generic");
    group.add(
        "wait",
        3,
        KeySpec.NONE,
        call -> commands.run(call, SyncScope.SITE, call.integer(1)),
        "Waits until a number of peers have this connection's writes, and returns how many do.",
        "Counts only peers that have acknowledged the writes. It does not prevent concurrent writes on them.",
        Flag.BLOCKING);
    group.add(
        "waitparent",
        3,
        KeySpec.NONE,
        commands::runForParent,
        "Waits until a number of nodes of the parent site have this connection's writes, and returns how many do. Only MISO has this command.",
        "Covers only the keys that the site shares with its parent.",
        Flag.BLOCKING,
        Flag.NOSCRIPT,
        Flag.NO_MULTI);
  }

  private Reply runForParent(Call call) {
    return run(
        call,
        SyncScope.PARENT,
        call.integer(
            1, 1, Integer.MAX_VALUE, "ERR the number of nodes must be a positive integer"));
  }

  private Reply run(Call call, SyncScope scope, long wanted) {
    long timeoutMs = call.integer(
        2, Long.MIN_VALUE, Long.MAX_VALUE, "ERR timeout is not an integer or out of range");
    if (timeoutMs < 0) {
      throw new RedisException("ERR timeout is negative");
    }
    if (timeoutMs > Long.MAX_VALUE - call.db().nowMs()) {
      throw new RedisException("ERR timeout is out of range");
    }
    Client client = call.client();
    if (call.isNested()) {
      History history = histories.get(client);
      return Reply.of(history == null || client.writtenDatabases() != 0 ? 0 : history.peers);
    }
    int selected = call.db().index();
    return call.defer(() -> start(client, selected, scope, wanted, timeoutMs));
  }

  private CompletionStage<Reply> start(
      Client client, int selected, SyncScope scope, long wanted, long timeoutMs) {
    History history = historyOf(client);
    history.databases |= client.writtenDatabases();
    history.peers = 0;
    client.clearWrittenDatabases(history.databases);
    // Without writes, any database shows which peers respond.
    int bits = history.databases == 0 ? 1 << selected : history.databases;
    List<ObjectKey> databases = IntStream.range(0, ObjectKey.DATABASES)
        .filter(index -> (bits & (1 << index)) != 0)
        .mapToObj(index -> ObjectKey.database(client.function(), index))
        .toList();
    Wait wait = new Wait(context, databases, scope, wanted, timeoutMs);
    history.latest = wait;
    return wait.start().thenApply(peers -> {
      history.peers = scope == SyncScope.SITE ? peers : 0;
      return Reply.of(peers);
    });
  }

  private History historyOf(Client client) {
    return histories.computeIfAbsent(client, same -> {
      History history = new History();
      client.onReset(() -> {
        histories.remove(client);
        if (history.latest != null) {
          history.latest.cancel();
        }
      });
      return history;
    });
  }
}
