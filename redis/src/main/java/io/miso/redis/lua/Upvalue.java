package io.miso.redis.lua;

/** A local variable that a closure has captured. It replaces the variable's value in its stack slot. */
final class Upvalue extends HeapObject {

  Object value;

  Upvalue(Object value) {
    this.value = value;
  }

  @Override
  long measure(Census census) {
    census.add(value);
    return SLOT_BYTES;
  }
}
