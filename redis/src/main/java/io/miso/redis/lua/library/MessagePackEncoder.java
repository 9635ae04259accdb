package io.miso.redis.lua.library;

import io.miso.redis.lua.Buffer;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaTable;

/** Writes Lua values in the shortest MessagePack form. The hexadecimal constants are the first bytes of the specification's formats. */
final class MessagePackEncoder {

  /** A table at this depth becomes nil, which also ends cycles. */
  private static final int MAX_DEPTH = 16;

  private final Buffer bytes;

  MessagePackEncoder(Buffer bytes) {
    this.bytes = bytes;
  }

  void value(Object value, int depth) {
    if (value instanceof String text) {
      string(text);
    } else if (value instanceof Double number) {
      number(number);
    } else if (value instanceof Boolean flag) {
      write(flag ? 0xc3 : 0xc2, 0, 0);
    } else if (value instanceof LuaTable table && depth < MAX_DEPTH) {
      table(table, depth + 1);
    } else {
      write(0xc0, 0, 0);
    }
  }

  private void string(String text) {
    if (text.length() < 32) {
      write(0xa0 | text.length(), 0, 0);
    } else {
      sized(0xd9, text.length(), 1, Long.numberOfLeadingZeros(text.length()));
    }
    bytes.add(text);
  }

  private void number(double value) {
    long whole = Lua.toLong(value);
    if ((double) whole == value) {
      integer(whole);
    } else if ((float) value == value) {
      write(0xca, Float.floatToRawIntBits((float) value), Float.BYTES);
    } else {
      write(0xcb, Double.doubleToRawLongBits(value), Double.BYTES);
    }
  }

  private void integer(long value) {
    if (value >= -32 && value < 128) {
      bytes.addInteger(value, 1, true);
    } else if (value >= 0) {
      sized(0xcc, value, 1, Long.numberOfLeadingZeros(value));
    } else {
      sized(0xd0, value, 1, Long.numberOfLeadingZeros(~value) - 1);
    }
  }

  private void table(LuaTable table, int depth) {
    int count = 0;
    boolean isArray = true;
    for (Object key : table.keys()) {
      count++;
      // A table's traversal starts with the keys from 1 on, as long as they have no gap.
      isArray &= key instanceof Double number && number == count;
    }
    if (count < 16) {
      write((isArray ? 0x90 : 0x80) | count, 0, 0);
    } else {
      sized(isArray ? 0xdc : 0xde, count, 2, Long.numberOfLeadingZeros(count));
    }
    for (Object key : table.keys()) {
      if (!isArray) {
        value(key, depth);
      }
      value(table.get(key), depth);
    }
  }

  /** Writes a number in the first of a series of formats, each twice as wide as the previous one, that can hold it. */
  private void sized(int firstFormat, long value, int firstSize, int unusedBits) {
    int format = firstFormat;
    int size = firstSize;
    while (size * Byte.SIZE < Long.SIZE - unusedBits) {
      format++;
      size *= 2;
    }
    write(format, value, size);
  }

  private void write(int format, long value, int size) {
    bytes.add((char) format).addInteger(value, size, true);
  }
}
