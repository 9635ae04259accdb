package io.miso.redis.lua.library;

import io.miso.redis.lua.Lua;

/** Converts between Lua numbers and the bits of binary integers. */
final class Integers {

  private Integers() {}

  /** Returns the lowest 64 bits of the integer in a string of bytes. */
  static long read(String bytes, int start, int size, boolean bigEndian) {
    long bits = 0;
    for (int i = 0; i < size; i++) {
      bits = (bits << Byte.SIZE) | bytes.charAt(start + (bigEndian ? i : size - 1 - i));
    }
    return bits;
  }

  static double unsignedValue(long bits) {
    return bits >= 0 ? (double) bits : 2 * (double) ((bits >>> 1) | (bits & 1));
  }

  static double signedValue(long bits, int size) {
    int unused = Math.max(0, Long.SIZE - size * Byte.SIZE);
    return (double) ((bits << unused) >> unused);
  }

  /** Converts a number like C's cast to an unsigned 64-bit integer on x86-64. */
  static long bits(double number) {
    return number >= 0x1p63 ? Lua.toLong(number - 0x1p63) ^ Long.MIN_VALUE : Lua.toLong(number);
  }
}
