package io.miso.redis.lua.library;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.LuaError;

/** Steps through the fields in a format of the library {@code struct}. Sizes are those of a 64-bit machine, and the default order is little-endian. */
final class StructFormat {

  private static final int MAX_INTEGER_BYTES = 32;
  private static final int DEFAULT_ALIGNMENT = 8;

  private final Args args;
  private final String format;
  private int position;
  private int alignment = 1;
  private boolean isBigEndian;
  private char type;
  private int size;

  /** Starts before the first field of the format that is the first argument. */
  StructFormat(Args args) {
    this.args = args;
    format = StringFormat.untilZero(args.string(1));
  }

  /** Advances to the next field. Returns false at the end. */
  boolean next() {
    while (position < format.length()) {
      args.meter().work(1);
      type = format.charAt(position++);
      switch (type) {
        case '<', '>' -> isBigEndian = type == '>';
        case '!' -> align(number(DEFAULT_ALIGNMENT));
        case ' ' -> {}
        default -> {
          size = parseSize();
          return true;
        }
      }
    }
    return false;
  }

  char type() {
    return type;
  }

  /** Returns the field's size in bytes, or 0 if that depends on the data. */
  int size() {
    return size;
  }

  boolean isBigEndian() {
    return isBigEndian;
  }

  /** Returns the number of bytes that align the field if it would start at an offset. */
  int padding(long offset) {
    int unit = Math.min(size, alignment);
    return size == 0 || type == 'c' ? 0 : (int) (unit - (offset & (unit - 1))) & (unit - 1);
  }

  private void align(int bytes) {
    if (Integer.bitCount(bytes) != 1) {
      throw new LuaError("alignment " + bytes + " is not a power of 2");
    }
    alignment = bytes;
  }

  private int parseSize() {
    return switch (type) {
      case 'b', 'B', 'x' -> 1;
      case 'h', 'H' -> Short.BYTES;
      case 'f' -> Float.BYTES;
      case 'l', 'L', 'T', 'd' -> Long.BYTES;
      case 'c' -> number(1);
      case 's' -> 0;
      case 'i', 'I' -> integerSize();
      default -> throw args.error(1, "invalid format option '" + type + "'");
    };
  }

  private int integerSize() {
    int bytes = number(Integer.BYTES);
    if (bytes > MAX_INTEGER_BYTES) {
      throw new LuaError(
          "integral size " + bytes + " is larger than limit of " + MAX_INTEGER_BYTES);
    }
    return bytes;
  }

  private int number(int fallback) {
    int start = position;
    long value = 0;
    while (position < format.length() && Character.isDigit(format.charAt(position))) {
      value = value * 10 + format.charAt(position++) - '0';
      if (value > Integer.MAX_VALUE) {
        throw new LuaError("integral size overflow");
      }
    }
    return position == start ? fallback : (int) value;
  }
}
