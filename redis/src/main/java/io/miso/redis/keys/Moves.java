package io.miso.redis.keys;

import static io.miso.redis.command.EventClass.GENERIC;
import static io.miso.redis.command.KeySpec.FIRST_TWO;

import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;

/** The commands that copy or move a value to another key. */
final class Moves {

  private static final String COPIES =
      "Reads this node's replica, then deletes and assigns the destination. Concurrent copies of a counter do not add up; those of a list repeat its elements.";
  private static final String MOVES = COPIES + " A concurrent write to the source stays there.";

  private Moves() {}

  static void register(CommandTable.Group group) {
    group.write(
        "rename", 3, FIRST_TWO, Moves::rename, "Renames a key, replacing the destination.", MOVES);
    group.write(
        "renamenx",
        3,
        FIRST_TWO,
        call -> Reply.of(rename(call, false)),
        "Renames a key if the destination does not exist.",
        MOVES,
        Flag.FAST);
    group.write(
        "move",
        3,
        KeySpec.FIRST,
        Moves::move,
        "Moves a key to another database.",
        MOVES,
        Flag.FAST);
    group.write(
        "copy",
        -3,
        FIRST_TWO,
        Moves::copy,
        "Copies a value and its TTL to another key.",
        COPIES,
        Flag.DENYOOM);
  }

  private static Reply rename(Call call) {
    rename(call, true);
    return Reply.OK;
  }

  private static boolean rename(Call call, boolean replaces) {
    Database db = call.db();
    Key from = call.key(1);
    Key to = call.key(2);
    if (!db.exists(from)) {
      throw RedisException.noSuchKey();
    }
    if (from.equals(to) || !copy(db, from, db, to, replaces)) {
      return false;
    }
    db.delete(from);
    call.notify(GENERIC, "rename_from", from);
    call.notify(GENERIC, "rename_to", to);
    return true;
  }

  private static Reply move(Call call) {
    Key key = call.key(1);
    Database target = database(call, 2);
    requireDifferent(call, target, key);
    if (!copy(call.db(), key, target, key, false)) {
      return Reply.ZERO;
    }
    call.db().delete(key);
    call.notify(GENERIC, "move_from", key);
    call.notify(target, GENERIC, "move_to", key);
    return Reply.ONE;
  }

  private static Reply copy(Call call) {
    Database target = call.db();
    boolean replaces = false;
    for (int i = 3; i < call.size(); i++) {
      if (call.option(i).equals("replace")) {
        replaces = true;
      } else if (call.option(i).equals("db") && i + 1 < call.size()) {
        target = database(call, ++i);
      } else {
        throw RedisException.syntax();
      }
    }
    Key to = call.key(2);
    requireDifferent(call, target, to);
    if (!copy(call.db(), call.key(1), target, to, replaces)) {
      return Reply.ZERO;
    }
    call.notify(target, GENERIC, "copy_to", to);
    return Reply.ONE;
  }

  private static boolean copy(
      Database source, Key from, Database target, Key to, boolean replaces) {
    Snapshot snapshot = Snapshot.of(source, from);
    if (snapshot == null || (!replaces && target.exists(to))) {
      return false;
    }
    snapshot.writeTo(target, to);
    return true;
  }

  private static void requireDifferent(Call call, Database target, Key to) {
    if (target.index() == call.db().index() && to.equals(call.key(1))) {
      throw new RedisException("ERR source and destination objects are the same");
    }
  }

  private static Database database(Call call, int argument) {
    long index = call.integer(argument);
    if (index != (int) index) {
      throw new RedisException("ERR value is out of range, value must between " + Integer.MIN_VALUE
          + " and " + Integer.MAX_VALUE);
    }
    return DatabaseCommands.database(call, index);
  }
}
