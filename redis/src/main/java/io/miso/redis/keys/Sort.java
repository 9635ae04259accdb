package io.miso.redis.keys;

import io.miso.crdt.Crdt;
import io.miso.crdt.ElementList;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.node.engine.types.ComputedList;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.Flag;
import io.miso.redis.command.IndexRange;
import io.miso.redis.command.KeySpec;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.keyspace.WorkingMemory;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.sets.SetValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** One execution of {@code SORT} or {@code SORT_RO}. */
final class Sort {

  /** The maximum number of values that the {@code GET} patterns produce. */
  static final int MAX_LOOKUPS = 1_000_000;

  /** The maximum total size of those values. */
  static final int MAX_LOOKUP_BYTES = 64 * 1024 * 1024;

  /** An element with the bytes or the number that it is sorted by. */
  private static final class Item {
    private final byte[] element;
    private final byte @Nullable [] text;
    private final double number;

    private Item(byte[] element, byte @Nullable [] text, double number) {
      this.element = element;
      this.text = text;
      this.number = number;
    }
  }

  private final Call call;
  private final Database db;
  private final List<SortPattern> gets = new ArrayList<>();
  private final WorkingMemory memory;
  private @Nullable SortPattern by;
  private @Nullable Key destination;
  private boolean keepsOrder;
  private boolean isDescending;
  private boolean isAlphabetic;
  private long offset;
  private long limit = -1;

  private Sort(Call call) {
    this.call = call;
    this.memory = call.workingMemory();
    this.db = call.db();
  }

  static void register(CommandTable.Group group) {
    group.write(
        "sort",
        -2,
        KeySpec.FIRST.and(Sort::destinationPosition),
        call -> new Sort(call).run(),
        "Sorts a list, set or sorted set, and returns or stores the result.",
        "Reads this node's replicas. STORE deletes the destination and appends to it, so concurrent results are both kept.",
        Flag.DENYOOM);
    group.read(
        "sort_ro",
        -2,
        KeySpec.FIRST,
        call -> new Sort(call).run(),
        "Sorts a list, set or sorted set, and returns the result.");
  }

  private static List<Integer> destinationPosition(byte[][] args) {
    List<Integer> found = List.of();
    for (int i = 2; i + 1 < args.length; i++) {
      switch (new String(args[i], StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT)) {
        case "store" -> found = List.of(++i);
        case "by", "get" -> i++;
        case "limit" -> i += 2;
        default -> {}
      }
    }
    return found;
  }

  private Reply run() {
    for (int i = 2; i < call.size(); ) {
      i += parseOption(i);
    }
    List<Value> source = source();
    int from = (int) Math.min(Math.max(0, offset), source.size());
    int until = limit < 0 ? source.size() : from + (int) Math.min(limit, source.size() - from);
    if ((long) gets.size() * (until - from) > MAX_LOOKUPS) {
      throw new RedisException(
          "ERR the GET patterns would return more than " + MAX_LOOKUPS + " values, use LIMIT");
    }
    List<Reply> result =
        project(keepsOrder ? slice(source, from, until) : sorted(source).subList(from, until));
    return destination == null ? new Reply.Array(result) : store(destination, result);
  }

  /** Returns the number of arguments that the option has used. */
  private int parseOption(int index) {
    String option = call.option(index);
    int remaining = call.size() - index - 1;
    if (option.equals("asc") || option.equals("desc")) {
      isDescending = option.equals("desc");
      return 1;
    } else if (option.equals("alpha")) {
      isAlphabetic = true;
      return 1;
    } else if (option.equals("limit") && remaining >= 2) {
      offset = call.integer(index + 1);
      limit = call.integer(index + 2);
      return 3;
    } else if (option.equals("by") && remaining >= 1) {
      by = new SortPattern(call.text(index + 1), memory);
      keepsOrder |= !by.hasStar();
    } else if (option.equals("get") && remaining >= 1) {
      gets.add(new SortPattern(call.text(index + 1), memory));
    } else if (option.equals("store") && remaining >= 1 && call.command().has(Flag.WRITE)) {
      destination = call.key(index + 1);
    } else {
      throw RedisException.syntax();
    }
    return 2;
  }

  private List<Value> source() {
    Crdt<?> state = db.find(call.key(1));
    if (state instanceof ElementList list) {
      return list.elements();
    }
    if (state instanceof ScoredSet set) {
      return ComputedList.of(set.members(), ScoredSet.Scored::member);
    }
    // A set has no order, but stored results and scripts must be deterministic.
    if (keepsOrder && (destination != null || call.isNested())) {
      keepsOrder = false;
      isAlphabetic = true;
      by = null;
    }
    isDescending &= !keepsOrder;
    return SetValue.of(db, call.key(1)).members();
  }

  private List<byte[]> slice(List<Value> source, int from, int until) {
    return copies(new IndexRange(from, until)
        .of(new IndexRange(0, source.size()).of(source, isDescending), false));
  }

  private List<byte[]> sorted(List<Value> source) {
    List<byte[]> elements = copies(source);
    if (by != null) {
      db.prepare(by.keys(db, elements).toList());
    }
    Comparator<Item> order = isAlphabetic
        ? (one, other) -> Arrays.compareUnsigned(one.text, other.text)
        : Comparator.<Item>comparingDouble(item -> item.number)
            .thenComparing(item -> item.element, Arrays::compareUnsigned);
    return elements.stream()
        .map(this::item)
        .sorted(isDescending ? order.reversed() : order)
        .map(item -> item.element)
        .toList();
  }

  private List<byte[]> copies(List<Value> elements) {
    List<byte[]> copies = new ArrayList<>();
    for (Value element : elements) {
      memory.reserve(1, element.weight());
      copies.add(Values.bytes(element));
    }
    return copies;
  }

  private Item item(byte[] element) {
    byte[] text = by == null ? element : by.lookup(db, element);
    double number =
        isAlphabetic || text == null || text.length == 0 ? 0 : Numbers.parseDouble(text);
    if (Double.isNaN(number)) {
      throw new RedisException("ERR One or more scores can't be converted into double");
    }
    // Adding zero makes -0 equal to 0.
    return new Item(element, text, number + 0.0);
  }

  private List<Reply> project(List<byte[]> elements) {
    if (gets.isEmpty()) {
      return elements.stream().map(Reply::bulk).toList();
    }
    db.prepare(gets.stream().flatMap(pattern -> pattern.keys(db, elements)).toList());
    List<Reply> values = new ArrayList<>(elements.size() * gets.size());
    long bytes = 0;
    for (byte[] element : elements) {
      for (SortPattern pattern : gets) {
        byte[] value = pattern.lookup(db, element);
        values.add(Reply.bulk(value));
        bytes += value == null ? 0 : value.length;
        if (bytes > MAX_LOOKUP_BYTES) {
          throw new RedisException("ERR the GET patterns would return more than " + MAX_LOOKUP_BYTES
              + " bytes, use LIMIT");
        }
      }
    }
    return values;
  }

  private Reply store(Key key, List<Reply> result) {
    boolean existed = db.delete(key);
    Snapshot.writeList(
        db,
        key,
        result.stream()
            .map(each -> each instanceof Reply.Bulk bulk ? Values.of(bulk.bytes()) : Value.of(""))
            .toList());
    if (!result.isEmpty()) {
      db.expireAt(key, Database.NEVER);
      call.notify(EventClass.LIST, "sortstore", key);
    } else if (existed) {
      call.notify(EventClass.GENERIC, "del", key);
    }
    return Reply.of(result.size());
  }
}
