package io.miso.redis.list;

import io.miso.crdt.ElementList;
import io.miso.crdt.Value;
import io.miso.node.engine.types.RangeRemoval;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.IndexRange;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.Comparator;
import java.util.List;

/** Executes the commands that add, replace and remove the elements of a list, other than pops. */
public final class ListWrites {

  private static final ElementList EMPTY = ElementList.empty();

  private ListWrites() {}

  static Reply push(Call call, boolean isLast) {
    Key key = call.key(1);
    int size = 0;
    for (int i = 2; i < call.size(); i++) {
      size = add(call.db(), key, isLast, call.value(i));
    }
    notifyPush(call, key, isLast);
    return Reply.of(size);
  }

  static Reply pushIfPresent(Call call, boolean isLast) {
    return call.db().get(call.key(1), EMPTY).isLive() ? push(call, isLast) : Reply.ZERO;
  }

  /** Adds an element at one end, and returns the new length. */
  public static int add(Database db, Key key, boolean isLast, Value element) {
    long stamp = db.stamp();
    return db.edit(
            key,
            EMPTY,
            (list, writer) -> isLast
                ? list.pushLast(writer, stamp, element)
                : list.pushFirst(writer, stamp, element))
        .size();
  }

  static void notifyPush(Call call, Key key, boolean isLast) {
    call.notify(EventClass.LIST, isLast ? "rpush" : "lpush", key);
  }

  static Reply insert(Call call) {
    boolean isAfter = call.option(2).equals("after");
    if (!isAfter && !call.option(2).equals("before")) {
      throw RedisException.syntax();
    }
    Key key = call.key(1);
    List<Value> elements = ListReads.elements(call, key);
    List<Integer> found = ListReads.find(elements, call.value(3), 1, 1, 0);
    if (found.isEmpty()) {
      return Reply.of(elements.isEmpty() ? 0 : -1);
    }
    int pivot = found.get(0);
    long stamp = call.db().stamp();
    call.db().edit(key, EMPTY, (list, writer) -> {
      try {
        return list.insert(writer, stamp, pivot, isAfter, call.value(4));
      } catch (IllegalStateException noPosition) {
        throw new RedisException(
            "ERR cannot insert here, because too many insertions have split this gap of the list; COPY the list to renumber it");
      }
    });
    call.notify(EventClass.LIST, "linsert", key);
    return Reply.of(elements.size() + 1L);
  }

  static Reply set(Call call) {
    Key key = call.key(1);
    int size = call.db().get(key, EMPTY).size();
    if (size == 0) {
      throw RedisException.noSuchKey();
    }
    int index = ListReads.index(call, size);
    if (index < 0) {
      throw new RedisException("ERR index out of range");
    }
    long stamp = call.db().stamp();
    call.db().edit(key, EMPTY, (list, writer) -> list.set(writer, stamp, index, call.value(3)));
    call.notify(EventClass.LIST, "lset", key);
    return Reply.OK;
  }

  static Reply remove(Call call) {
    long count = call.negatableInteger(2);
    Key key = call.key(1);
    List<Integer> found = ListReads.find(
        ListReads.elements(call, key), call.value(3), count < 0 ? -1 : 1, Math.abs(count), 0);
    if (!found.isEmpty()) {
      found.stream()
          .sorted(Comparator.reverseOrder())
          .forEach(index -> removeRange(call.db(), key, new IndexRange(index, index + 1)));
      call.notifyRemoval(EventClass.LIST, "lrem", key);
    }
    return Reply.of(found.size());
  }

  static Reply trim(Call call) {
    long start = call.integer(2);
    long stop = call.integer(3);
    Key key = call.key(1);
    int size = call.db().get(key, EMPTY).size();
    if (size > 0) {
      IndexRange kept = IndexRange.inclusive(start, stop, size);
      remove(call.db(), key, new RangeRemoval(0, kept.from(), size - kept.until()));
      call.notifyRemoval(EventClass.LIST, "ltrim", key);
    }
    return Reply.OK;
  }

  static void removeRange(Database db, Key key, IndexRange range) {
    remove(db, key, new RangeRemoval(range.from(), range.until()));
  }

  private static void remove(Database db, Key key, RangeRemoval removal) {
    ElementList list = db.get(key, EMPTY);
    if (removal.count() == list.size()) {
      db.delete(key);
    } else if (removal.count() > 0) {
      db.remove(key, list, removal);
    }
  }
}
