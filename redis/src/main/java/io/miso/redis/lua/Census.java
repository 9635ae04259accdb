package io.miso.redis.lua;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Estimates the memory that is reachable from a set of roots. */
final class Census {

  static final int STRING_BYTES = 40;

  /** A shorter string is counted once per reference, which is cheaper than remembering it. */
  private static final int MIN_SHARED_LENGTH = 64;

  private final int number;
  private final Deque<HeapObject> pending = new ArrayDeque<>();
  private final Set<Object> strings = Collections.newSetFromMap(new IdentityHashMap<>());
  private long bytes;

  Census(int number) {
    this.number = number;
  }

  void add(@Nullable Object value) {
    if (value instanceof HeapObject object && object.lastCensus != number) {
      object.lastCensus = number;
      pending.push(object);
    } else if (value instanceof String text
        && (text.length() < MIN_SHARED_LENGTH || strings.add(text))) {
      bytes += STRING_BYTES + text.length();
    }
  }

  /** Adds the first values of an array, and returns the size of the array. */
  long addAll(Object[] values, int count) {
    for (int i = 0; i < count; i++) {
      add(values[i]);
    }
    return (long) count * HeapObject.SLOT_BYTES;
  }

  long total() {
    while (!pending.isEmpty()) {
      long own = pending.pop().measure(this);
      bytes += own;
    }
    return bytes;
  }
}
