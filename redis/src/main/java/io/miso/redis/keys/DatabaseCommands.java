package io.miso.redis.keys;

import io.miso.node.operation.ObjectKey;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The commands for whole databases. */
final class DatabaseCommands {

  /** A flush of up to this many keys is one transaction. A larger one, or one of evicted keys, runs in steps, between other clients' commands. */
  static final int MAX_ATOMIC_FLUSH = 5_000;

  /** The maximum number of keys that a flush within {@code MULTI} or a script deletes. */
  static final int MAX_NESTED_FLUSH = 100_000;

  /** The maximum number of strings and elements in two swapped databases. */
  static final int MAX_SWAPPED = 100_000;

  private static final String FLUSHES =
      "Deletes the writes that this node has seen, on all nodes. Concurrent writes survive.";

  private final Function<ObjectKey, CompletionStage<Integer>> deleteObject;

  DatabaseCommands(Function<ObjectKey, CompletionStage<Integer>> deleteObject) {
    this.deleteObject = deleteObject;
  }

  void register(CommandTable.Group group) {
    group.read(
        "dbsize",
        1,
        KeySpec.NONE,
        call -> Reply.of(call.db().size()),
        "Returns the number of keys in the database.",
        Flag.FAST);
    group.write(
        "flushdb",
        -1,
        KeySpec.NONE,
        call -> flush(call, List.of(call.db())),
        "Deletes all keys of the database.",
        FLUSHES,
        Flag.BLIND);
    group.write(
        "flushall",
        -1,
        KeySpec.NONE,
        this::flushAll,
        "Deletes all keys in all databases of the client's function.",
        FLUSHES,
        Flag.BLIND);
    group.write(
        "swapdb",
        3,
        KeySpec.NONE,
        DatabaseCommands::swap,
        "Exchanges the keys of two small databases.",
        "Moves every key as MOVE does. Concurrent writes stay in the database that they were made in.");
  }

  static Database database(Call call, long index) {
    if (index < 0 || index >= ObjectKey.DATABASES) {
      throw new RedisException("ERR DB index is out of range");
    }
    return call.db((int) index);
  }

  private Reply flushAll(Call call) {
    return flush(
        call, IntStream.range(0, ObjectKey.DATABASES).mapToObj(call::db).toList());
  }

  private Reply flush(Call call, List<Database> databases) {
    if (call.size() > 2
        || (call.size() == 2 && !Set.of("sync", "async").contains(call.option(1)))) {
      throw RedisException.syntax();
    }
    List<Database> filled = databases.stream().filter(db -> db.size() > 0).toList();
    // A large flush is not atomic, so a refusal has to come before its first step.
    filled.forEach(Database::requireWritable);
    long size = filled.stream().mapToLong(Database::size).sum();
    if (!call.isNested()
        && (size > MAX_ATOMIC_FLUSH
            || filled.stream().anyMatch(db -> db.figures().evicted() > 0))) {
      call.db().reportFlush();
      List<ObjectKey> objects = filled.stream().map(Database::object).toList();
      return call.defer(() -> deleteInSteps(objects));
    }
    if (size > MAX_NESTED_FLUSH) {
      throw new RedisException("ERR cannot flush more than " + MAX_NESTED_FLUSH
          + " keys within MULTI or a script, send the command on its own");
    }
    filled.forEach(db -> loadedKeys(db).forEach(db::delete));
    call.db().reportFlush();
    return Reply.OK;
  }

  private CompletionStage<Reply> deleteInSteps(List<ObjectKey> objects) {
    return CompletableFuture.allOf(objects.stream()
            .map(object -> deleteObject.apply(object).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> Reply.OK);
  }

  private static List<Key> loadedKeys(Database db) {
    List<Key> keys = db.keys();
    db.prepare(keys);
    return keys;
  }

  private static Reply swap(Call call) {
    long first =
        call.integer(1, Integer.MIN_VALUE, Integer.MAX_VALUE, "ERR invalid first DB index");
    long second =
        call.integer(2, Integer.MIN_VALUE, Integer.MAX_VALUE, "ERR invalid second DB index");
    Database one = database(call, first);
    Database other = database(call, second);
    if (first == second) {
      return Reply.OK;
    }
    requireSwappable((long) one.size() + other.size());
    Map<Key, Snapshot> ofOne = snapshots(one);
    Map<Key, Snapshot> ofOther = snapshots(other);
    requireSwappable(Stream.concat(ofOne.values().stream(), ofOther.values().stream())
        .mapToLong(Snapshot::size)
        .sum());
    replace(one, ofOne.keySet(), ofOther);
    replace(other, ofOther.keySet(), ofOne);
    return Reply.OK;
  }

  private static void requireSwappable(long size) {
    if (size > MAX_SWAPPED) {
      throw new RedisException("ERR cannot swap databases with more than " + MAX_SWAPPED
          + " strings and elements, because SWAPDB copies them");
    }
  }

  private static Map<Key, Snapshot> snapshots(Database db) {
    Map<Key, Snapshot> snapshots = new HashMap<>();
    for (Key key : loadedKeys(db)) {
      Snapshot snapshot = Snapshot.of(db, key);
      if (snapshot != null) {
        snapshots.put(key, snapshot);
      }
    }
    return snapshots;
  }

  private static void replace(Database db, Set<Key> current, Map<Key, Snapshot> next) {
    db.prepare(List.copyOf(next.keySet()));
    current.forEach(db::delete);
    next.forEach((key, snapshot) -> snapshot.writeTo(db, key));
  }
}
