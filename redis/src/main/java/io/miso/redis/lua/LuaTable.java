package io.miso.redis.lua;

import static io.miso.redis.lua.Nil.NIL;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Lua table, without its metamethods. Traversal yields the array part first, and then the other keys in the order of their insertion. */
public final class LuaTable extends HeapObject {

  private static final int ENTRY_BYTES = 96;
  private static final int HASH_PART_BYTES = 192;

  /** A key outside the array part. A removed entry stays with the value nil, so that a traversal can continue from it. */
  private static final class Entry {
    final Object key;
    Object value = NIL;
    int position;

    Entry(Object key) {
      this.key = key;
    }
  }

  private final Meter meter;

  /** The values of the keys 1 to {@link #size}, which may be nil. Invariant: the key {@code size + 1} has no value. */
  private Object[] array = Lua.NO_VALUES;

  private int size;
  private Map<Object, Entry> index = Map.of();
  private List<Entry> entries = List.of();
  private int removed;
  private @Nullable LuaTable metatable;
  private boolean isReadOnly;

  public LuaTable(Meter meter) {
    this.meter = meter;
    meter.allocate(OBJECT_BYTES);
  }

  public Object get(int key) {
    return key >= 1 && key <= size ? array[key - 1] : lookUp((double) key);
  }

  public Object get(Object key) {
    int position = arrayKey(key);
    return position >= 1 && position <= size ? array[position - 1] : lookUp(key);
  }

  private Object lookUp(Object key) {
    Entry entry = index.get(normalize(key));
    return entry == null ? NIL : entry.value;
  }

  public void set(int key, Object value) {
    put((double) key, value);
  }

  public void put(Object key, Object value) {
    requireWritable();
    define(key, value);
  }

  /** Sets a value even if the table is read-only. */
  public void define(Object key, Object value) {
    int position = arrayKey(key);
    if (position >= 1 && position <= size) {
      array[position - 1] = value;
    } else if (position == size + 1 && value != NIL) {
      append(value);
    } else if (key == NIL) {
      throw new LuaError("table index is nil");
    } else if (key instanceof Double number && number.isNaN()) {
      throw new LuaError("table index is NaN");
    } else {
      putEntry(normalize(key), value);
    }
  }

  /** Adds a function under a name. */
  public void function(String name, Builtin.Body body) {
    put(name, new Builtin(body));
  }

  /** Sets an item of a constructor. Unlike {@link #set}, this extends the array part by nil too, so {@code {1, nil, 3}} has the length 3. */
  public void initialize(int key, Object value) {
    if (key == size + 1) {
      append(value);
    } else {
      set(key, value);
    }
  }

  private void append(Object value) {
    Object next = value;
    do {
      meter.allocate(SLOT_BYTES);
      if (size == array.length) {
        array = Arrays.copyOf(array, Math.max(4, size * 2));
      }
      array[size++] = next;
      next = entries.isEmpty() ? NIL : lookUp(size + 1.0);
      if (next != NIL) {
        putEntry(size + 1.0, NIL);
      }
    } while (next != NIL);
  }

  private void putEntry(Object key, Object value) {
    Entry entry = index.get(key);
    if (entry == null) {
      if (value == NIL) {
        return;
      }
      entry = addEntry(key);
    }
    removed += (value == NIL ? 1 : 0) - (entry.value == NIL ? 1 : 0);
    entry.value = value;
  }

  private Entry addEntry(Object key) {
    meter.allocate(ENTRY_BYTES + (entries.isEmpty() ? HASH_PART_BYTES : 0));
    if (removed * 2 >= entries.size()) {
      rebuildHashPart();
    }
    Entry entry = new Entry(key);
    link(entry);
    removed++;
    return entry;
  }

  private void rebuildHashPart() {
    List<Entry> old = entries;
    index = new HashMap<>();
    entries = new ArrayList<>();
    removed = 0;
    for (Entry entry : old) {
      if (entry.value != NIL) {
        link(entry);
      }
    }
  }

  private void link(Entry entry) {
    entry.position = entries.size();
    entries.add(entry);
    index.put(entry.key, entry);
  }

  /** Returns a border: a key with a value whose successor has none, or 0. */
  public int length() {
    if (size == 0 || array[size - 1] != NIL) {
      return size;
    }
    int present = 0;
    int absent = size;
    while (absent - present > 1) {
      int middle = (present + absent) >>> 1;
      if (array[middle - 1] == NIL) {
        absent = middle;
      } else {
        present = middle;
      }
    }
    return present;
  }

  /** Returns the key that follows another in a traversal. Nil is before the first key and after the last. */
  public Object nextKey(Object key) {
    int start = key == NIL ? 0 : positionOf(key) + 1;
    for (int i = start; i < size + entries.size(); i++) {
      meter.work(1);
      if (i < size ? array[i] != NIL : entries.get(i - size).value != NIL) {
        return i < size ? Double.valueOf(i + 1.0) : entries.get(i - size).key;
      }
    }
    return NIL;
  }

  private int positionOf(Object key) {
    int position = arrayKey(key);
    if (position >= 1 && position <= size) {
      return position - 1;
    }
    Entry entry = index.get(normalize(key));
    if (entry == null) {
      throw LuaError.of("invalid key to 'next'");
    }
    return size + entry.position;
  }

  /** Returns the keys in the order of a traversal. */
  public Iterable<Object> keys() {
    return () -> Stream.iterate(nextKey(NIL), key -> key != NIL, this::nextKey).iterator();
  }

  public @Nullable LuaTable metatable() {
    return metatable;
  }

  public void setMetatable(@Nullable LuaTable metatable) {
    requireWritable();
    this.metatable = metatable;
  }

  /** Makes this table read-only, with its metatable and all tables in it. */
  public void freeze() {
    if (isReadOnly) {
      return;
    }
    isReadOnly = true;
    for (Entry entry : entries) {
      if (entry.value instanceof LuaTable table) {
        table.freeze();
      }
    }
    if (metatable != null) {
      metatable.freeze();
    }
  }

  void requireWritable() {
    if (isReadOnly) {
      throw new LuaError("Attempt to modify a readonly table");
    }
  }

  /** Returns a whole number as an integer, and 0 for any other key. */
  private static int arrayKey(Object key) {
    return key instanceof Double number && number.intValue() == number.doubleValue()
        ? number.intValue()
        : 0;
  }

  /** Maps -0 to 0, which {@link Double#equals} distinguishes. */
  private static Object normalize(Object key) {
    return key instanceof Double number && number == 0 ? Double.valueOf(0) : key;
  }

  @Override
  long measure(Census census) {
    census.add(metatable);
    for (Entry entry : entries) {
      census.add(entry.key);
      census.add(entry.value);
    }
    long hashPart = entries.isEmpty() ? 0 : HASH_PART_BYTES + (long) entries.size() * ENTRY_BYTES;
    return OBJECT_BYTES + census.addAll(array, size) + hashPart;
  }
}
