package io.miso.redis.keys;

import static io.miso.redis.command.Flag.FAST;

import io.miso.crdt.Crdt;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.KeySpec;
import io.miso.redis.context.ServerContext;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.Reply;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The commands that test and delete keys, and the registration of all commands for keys and databases. */
public final class KeyCommands {

  private static final String DELETES =
      "Deletes the writes that this node has seen. A concurrent write survives, with the TTL that its node saw.";

  private KeyCommands() {}

  /**
   * Adds the commands.
   *
   * @param deleteObject deletes all CRDTs of an object without occupying its event loop
   */
  public static void register(
      ServerContext context, Function<ObjectKey, CompletionStage<Integer>> deleteObject) {
    CommandTable table = context.table();
    CommandTable.Group group = table.group("generic");
    group.write("del", -2, KeySpec.ALL, KeyCommands::delete, "Deletes keys.", DELETES);
    group.write(
        "unlink", -2, KeySpec.ALL, KeyCommands::delete, "Deletes keys, like DEL.", DELETES, FAST);
    group.read(
        "exists", -2, KeySpec.ALL, KeyCommands::count, "Counts the given keys that exist.", FAST);
    group.read(
        "touch",
        -2,
        KeySpec.ALL,
        KeyCommands::count,
        "Counts the given keys that exist, and loads those that are evicted.",
        FAST);
    group.read("type", 2, KeySpec.FIRST, KeyCommands::type, "Returns the type of a key.", FAST);
    Expiry.register(group);
    Moves.register(group);
    KeyScans scans = new KeyScans();
    scans.register(group);
    context.addMovableState(scans);
    Sort.register(group);
    Dumps.register(group);
    ObjectCommands.register(group);
    new DatabaseCommands(deleteObject).register(table.group("server"));
  }

  private static Reply delete(Call call) {
    int deleted = 0;
    for (int i = 1; i < call.size(); i++) {
      Key key = call.key(i);
      if (call.db().delete(key)) {
        call.notify(EventClass.GENERIC, "del", key);
        deleted++;
      }
    }
    return Reply.of(deleted);
  }

  private static Reply count(Call call) {
    return Reply.of(call.keys(1, call.size()).stream().filter(call.db()::exists).count());
  }

  private static Reply type(Call call) {
    Crdt<?> state = call.db().find(call.key(1));
    return new Reply.Status(state == null ? "none" : RedisType.of(state.type()).label());
  }
}
