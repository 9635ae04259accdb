package io.miso.redis.hashes;

import io.miso.crdt.CountingMap.Entry;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.ScanPage;
import io.miso.crdt.Value;
import io.miso.node.operation.Update;
import io.miso.redis.command.ScanOptions;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Increments;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.keyspace.Scalars;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** An SDK's map as a hash. Its counters, registers and flags are the fields; its nested sets and maps are invisible. */
final class MapHash implements HashValue {

  private static final List<CrdtType> FIELD_TYPES = Arrays.stream(CrdtType.values())
      .filter(type -> type.isMapValue() && RedisType.of(type) == RedisType.STRING)
      .toList();

  private final Database db;
  private final Key key;
  private ORMap map;

  MapHash(Database db, Key key, ORMap map) {
    this.db = db;
    this.key = key;
    this.map = map;
  }

  /** Returns the fields that a client sees under a name. The first has the value. */
  private List<Field> fieldsOf(byte[] name) {
    return Values.equivalents(name).stream()
        .filter(map::contains)
        .flatMap(each -> FIELD_TYPES.stream().map(type -> new Field(each, type)))
        .filter(map::shows)
        .toList();
  }

  @Override
  public int size() {
    return entries().size();
  }

  @Override
  public @Nullable Value get(byte[] field) {
    List<Field> fields = fieldsOf(field);
    return fields.isEmpty() ? null : Scalars.valueOf(map.get(fields.get(0)));
  }

  @Override
  public List<Entry> entries() {
    List<Entry> entries = new ArrayList<>();
    for (Value name : map.keys().stream().map(Values::normalized).distinct().toList()) {
      Value value = get(Values.bytes(name));
      if (value != null) {
        entries.add(new Entry(name, value));
      }
    }
    return entries;
  }

  @Override
  public IntFunction<Entry> positions() {
    return entries()::get;
  }

  @Override
  public ScanPage<Entry> scan(ScanOptions options) {
    return new ScanPage<>(entries(), 0);
  }

  @Override
  public int hiddenSize() {
    return Math.max(0, map.size() - size());
  }

  @Override
  public long expiryMs(byte[] field) {
    List<Field> fields = fieldsOf(field);
    return fields.isEmpty() ? Database.NEVER : map.endMs(fields.get(0));
  }

  @Override
  public void expireAt(byte[] field, long timeMs) {
    fieldsOf(field)
        .forEach(each -> update(new Update.MapUpdate(each, new Update.Expire(timeMs, false))));
  }

  @Override
  public boolean put(byte[] field, Value value) {
    boolean isNew = assign(field, value);
    if (expiryMs(field) != Database.NEVER) {
      expireAt(field, Database.NEVER);
    }
    return isNew;
  }

  private boolean assign(byte[] field, Value value) {
    List<Field> fields = fieldsOf(field);
    Field register =
        new Field(fields.isEmpty() ? Values.of(field) : fields.get(0).key(), CrdtType.LWW_REGISTER);
    if (!fields.isEmpty() && !fields.get(0).equals(register)) {
      long expiryMs = map.endMs();
      remove(field);
      update(new Update.MapUpdate(register, new Update.RegisterAssign(value)));
      // Removing the only field has deleted the key together with its TTL.
      db.keepExpiry(key, expiryMs);
    } else {
      update(new Update.MapUpdate(register, new Update.RegisterAssign(value)));
    }
    return fields.isEmpty();
  }

  @Override
  public boolean remove(byte[] field) {
    List<Field> fields = fieldsOf(field);
    fields.forEach(each -> update(new Update.MapRemove(each.key())));
    return !fields.isEmpty();
  }

  @Override
  public void add(byte[] field, long amount) {
    List<Field> fields = fieldsOf(field);
    Field counter =
        fields.isEmpty() ? new Field(Values.of(field), CrdtType.PNCOUNTER) : fields.get(0);
    if (counter.type() == CrdtType.LWW_REGISTER) {
      assignSum(field, Value.of(Increments.add(get(field), amount, RedisException::notInteger)));
      return;
    }
    Scalars.additions(counter.type(), amount)
        .forEach(addition -> update(new Update.MapUpdate(counter, addition)));
  }

  @Override
  public void add(byte[] field, Increments.FloatSum sum) {
    List<Field> fields = fieldsOf(field);
    if (!fields.isEmpty() && fields.get(0).type() != CrdtType.LWW_REGISTER) {
      throw RedisException.wrongType();
    }
    assignSum(field, sum.result());
  }

  /** The field stays a register, and text stays text, so that the SDK can still read it. */
  private void assignSum(byte[] field, Value sum) {
    byte[] bytes = Values.bytes(sum);
    Value number = get(field) instanceof Value.Text ? null : Values.number(bytes);
    assign(field, number == null ? Values.of(bytes) : number);
  }

  private void update(Update update) {
    map = (ORMap) db.update(key, CrdtType.OR_MAP, update);
  }
}
