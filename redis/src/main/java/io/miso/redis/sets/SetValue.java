package io.miso.redis.sets;

import io.miso.crdt.Crdt;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.GSet;
import io.miso.crdt.ORSet;
import io.miso.crdt.RWSet;
import io.miso.crdt.ScanPage;
import io.miso.crdt.Value;
import io.miso.node.operation.Update;
import io.miso.redis.command.ScanOptions;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A key that clients see as a set: an ORSet, GSet or RWSet. An instance shows its own writes. A key that does not exist is an empty ORSet. A member is
 * found by its bytes, even if an SDK has added it as a number or boolean.
 */
public final class SetValue {

  /** Redis keeps sets of integers up to this size sorted. */
  private static final int MAX_SORTED_SIZE = 512;

  private final Database db;
  private final Key key;
  private Crdt<?> state;

  private SetValue(Database db, Key key, Crdt<?> state) {
    this.db = db;
    this.key = key;
    this.state = state;
  }

  /** Looks up a key. Throws if it has another type. */
  public static SetValue of(Database db, Key key) {
    Crdt<?> state = db.find(key);
    if (state != null && RedisType.of(state.type()) != RedisType.SET) {
      throw RedisException.wrongType();
    }
    return new SetValue(db, key, state == null ? ORSet.empty() : state);
  }

  /** Creates a set under a key that does not exist. */
  public static void create(Database db, Key key, Collection<Value> members) {
    ORSet set = ORSet.empty();
    for (Value member : members) {
      set = db.editCurrent(key, set, (state, writer) -> state.add(writer, member));
    }
  }

  public int size() {
    if (state instanceof ORSet set) {
      return set.size();
    }
    return state instanceof GSet set ? set.size() : ((RWSet) state).size();
  }

  public boolean contains(byte[] member) {
    return stored(Values.equivalents(member)) != null;
  }

  private @Nullable Value stored(List<Value> equivalents) {
    for (Value each : equivalents) {
      if (has(each)) {
        return each;
      }
    }
    return null;
  }

  private boolean has(Value element) {
    if (state instanceof ORSet set) {
      return set.contains(element);
    }
    return state instanceof GSet set ? set.contains(element) : ((RWSet) state).contains(element);
  }

  /** Returns a view of the members as they are stored. As in Redis, a small set of integers is sorted, and another small set is in the order of addition. */
  public List<Value> members() {
    return sortedIfSmallIntegerSet(
        state instanceof ORSet set && ScanOptions.isOnePage(set, size())
            ? set.liveDots().values().stream().distinct().toList()
            : unordered());
  }

  static List<Value> sortedIfSmallIntegerSet(List<Value> members) {
    return isSmallIntegerSet(members)
        ? members.stream()
            .sorted(Comparator.comparingLong(member -> integer(member).orElseThrow()))
            .toList()
        : members;
  }

  private List<Value> unordered() {
    if (state instanceof ORSet set) {
      return set.values();
    }
    return state instanceof GSet set ? set.values() : ((RWSet) state).values();
  }

  /** Returns true if Redis would store the set as a sorted array of integers. */
  public boolean isSmallIntegerSet() {
    return size() <= MAX_SORTED_SIZE && isSmallIntegerSet(unordered());
  }

  private static boolean isSmallIntegerSet(List<Value> members) {
    return members.size() <= MAX_SORTED_SIZE
        && members.stream().allMatch(member -> integer(member).isPresent());
  }

  private static OptionalLong integer(Value member) {
    return Numbers.parseLong(Values.bytes(member));
  }

  /** Returns the members by position, in any order. Each result counts towards a {@link DecodedSize}. */
  IntFunction<Value> positions() {
    IntFunction<Value> members = state instanceof ORSet set ? set::elementAt : unordered()::get;
    DecodedSize held = new DecodedSize();
    return index -> held.hold(members.apply(index));
  }

  ScanPage<Value> scan(ScanOptions options) {
    return state instanceof ORSet set && !ScanOptions.isOnePage(set, size()) && !isSmallIntegerSet()
        ? options.limitedFor(set).page(set::scan)
        : new ScanPage<>(members(), 0);
  }

  /** Adds a member. Returns true if it is new. */
  boolean add(byte[] member) {
    List<Value> equivalents = Values.equivalents(member);
    Value stored = stored(equivalents);
    state = stored == null
        ? db.update(key, state.type(), new Update.SetAdd(equivalents.get(0)))
        : db.repeat(key, state.type(), new Update.SetAdd(stored));
    return stored == null;
  }

  /** Removes a member. Returns true if it was present. */
  boolean remove(byte[] member) {
    boolean found = false;
    for (Value each : Values.equivalents(member)) {
      if (has(each)) {
        removeStored(each);
        found = true;
      }
    }
    return found;
  }

  /** Removes an element that the set contains. Throws for a GSet. */
  void removeStored(Value element) {
    if (state instanceof GSet) {
      throw RedisException.wrongType();
    }
    state = db.update(key, state.type(), new Update.SetRemove(element));
  }
}
