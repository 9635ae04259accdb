package io.miso.redis.lua.library;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.LimitExceededException;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Meter;

/** Reads the MessagePack formats that cmsgpack knows, which exclude {@code bin} and {@code ext}. */
final class MessagePackDecoder {

  private static final int MAX_DEPTH = 1000;

  private final Meter meter;
  private final String bytes;
  private int position;

  MessagePackDecoder(Meter meter, String bytes, int position) {
    this.meter = meter;
    this.bytes = bytes;
    this.position = position;
  }

  int position() {
    return position;
  }

  Object value(int depth) {
    if (depth > MAX_DEPTH) {
      throw LimitExceededException.depth("MessagePack", MAX_DEPTH);
    }
    meter.work(1);
    int format = (int) unsigned(1);
    if (format < 0x80 || format >= 0xe0) {
      return (double) (byte) format;
    } else if (format < 0x90) {
      return map(format & 0x0f, depth);
    } else if (format < 0xa0) {
      return array(format & 0x0f, depth);
    } else if (format < 0xc0) {
      return string(format & 0x1f);
    }
    return switch (format) {
      case 0xc0 -> NIL;
      case 0xc2, 0xc3 -> format == 0xc3;
      case 0xca -> (double) Float.intBitsToFloat((int) unsigned(Float.BYTES));
      case 0xcb -> Double.longBitsToDouble(unsigned(Double.BYTES));
      case 0xcc, 0xcd, 0xce, 0xcf -> (double) unsigned(1 << (format - 0xcc));
      case 0xd0, 0xd1, 0xd2, 0xd3 -> signed(1 << (format - 0xd0));
      case 0xd9, 0xda, 0xdb -> string(unsigned(1 << (format - 0xd9)));
      case 0xdc, 0xdd -> array(unsigned(2 << (format - 0xdc)), depth);
      case 0xde, 0xdf -> map(unsigned(2 << (format - 0xde)), depth);
      default -> throw new LuaError("Bad data format in input.");
    };
  }

  private LuaTable array(long length, int depth) {
    LuaTable array = new LuaTable(meter);
    for (int i = 1; i <= length; i++) {
      array.initialize(i, value(depth + 1));
    }
    return array;
  }

  private LuaTable map(long size, int depth) {
    LuaTable map = new LuaTable(meter);
    for (long i = 0; i < size; i++) {
      map.put(value(depth + 1), value(depth + 1));
    }
    return map;
  }

  private String string(long length) {
    int start = take(length);
    return meter.counted(bytes.substring(start, position));
  }

  private double signed(int size) {
    return Integers.signedValue(unsigned(size), size);
  }

  private long unsigned(int size) {
    return Integers.read(bytes, take(size), size, true);
  }

  /** Advances by a number of bytes, and returns their start. */
  private int take(long count) {
    if (count > bytes.length() - position) {
      throw new LuaError("Missing bytes in input.");
    }
    position += (int) count;
    return position - (int) count;
  }
}
