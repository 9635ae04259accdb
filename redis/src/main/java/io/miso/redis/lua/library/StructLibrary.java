package io.miso.redis.lua.library;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Buffer;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import java.util.ArrayList;
import java.util.List;

/** The library {@code struct}. */
final class StructLibrary {

  private StructLibrary() {}

  static void install(LuaTable library) {
    library.function("pack", StructLibrary::pack);
    library.function("unpack", StructLibrary::unpack);
    library.function("size", StructLibrary::size);
  }

  private static String pack(Args args) {
    StructFormat field = new StructFormat(args);
    Buffer bytes = new Buffer(args.meter());
    int argument = 2;
    while (field.next()) {
      bytes.addInteger(0, field.padding(bytes.length()), false);
      switch (field.type()) {
        case 'x' -> bytes.add('\0');
        case 'c', 's' -> packString(field, args, argument++, bytes);
        default ->
          bytes.addInteger(
              bits(field.type(), args.number(argument++)), field.size(), field.isBigEndian());
      }
    }
    return bytes.build();
  }

  private static long bits(char type, double number) {
    return switch (type) {
      case 'f' -> Float.floatToRawIntBits((float) number);
      case 'd' -> Double.doubleToRawLongBits(number);
      default -> Integers.bits(number);
    };
  }

  private static void packString(StructFormat field, Args args, int argument, Buffer bytes) {
    String text = args.string(argument);
    args.check(text.length() >= field.size(), argument + 1, "string too short");
    bytes
        .add(text, 0, field.size() == 0 ? text.length() : field.size())
        .add(field.type() == 's' ? "\0" : "");
  }

  private static Object unpack(Args args) {
    StructFormat field = new StructFormat(args);
    String bytes = args.string(2);
    long position = args.integer(3, 1) - 1L;
    args.check(position >= 0, 3, "offset must be 1 or greater");
    List<Object> values = new ArrayList<>();
    while (field.next()) {
      position += field.padding(position);
      args.check(position + field.size() <= bytes.length(), 2, "data string too short");
      long size = sizeInData(field, bytes, (int) position, values);
      args.check(size >= 0 && size <= bytes.length() - position, 2, "data string too short");
      if (values.size() == Args.MAX_RESULTS) {
        throw new LuaError("stack overflow (too many results)");
      } else if (field.type() != 'x') {
        values.add(value(
            field, args.meter().counted(bytes.substring((int) position, (int) (position + size)))));
      }
      position += size;
    }
    values.add(position + 1.0);
    return values.toArray();
  }

  /** Returns the size of a field. For {@code c0}, that is the previous value, which is removed. */
  private static long sizeInData(
      StructFormat field, String bytes, int position, List<Object> values) {
    if (field.type() == 's') {
      int zero = bytes.indexOf('\0', position);
      if (zero < 0) {
        throw new LuaError("unfinished string in data");
      }
      return zero + 1L - position;
    } else if (field.type() != 'c' || field.size() > 0) {
      return field.size();
    }
    Double previous = values.isEmpty() ? null : Lua.asNumber(values.remove(values.size() - 1));
    if (previous == null) {
      throw new LuaError("format 'c0' needs a previous size");
    }
    return previous.longValue();
  }

  private static Object value(StructFormat field, String bytes) {
    if (field.type() == 'c' || field.type() == 's') {
      return field.type() == 'c' ? bytes : bytes.substring(0, bytes.length() - 1);
    }
    long bits = Integers.read(bytes, 0, bytes.length(), field.isBigEndian());
    return switch (field.type()) {
      case 'f' -> (double) Float.intBitsToFloat((int) bits);
      case 'd' -> Double.longBitsToDouble(bits);
      case 'b', 'h', 'i', 'l' -> Integers.signedValue(bits, bytes.length());
      default -> Integers.unsignedValue(bits);
    };
  }

  private static double size(Args args) {
    StructFormat field = new StructFormat(args);
    long size = 0;
    while (field.next()) {
      args.check(field.type() != 's', 1, "option 's' has no fixed size");
      args.check(field.type() != 'c' || field.size() > 0, 1, "option 'c0' has no fixed size");
      size += field.padding(size) + (long) field.size();
    }
    return (double) size;
  }
}
