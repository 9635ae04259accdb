package io.miso.redis.lua.library;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.LuaTable;
import java.util.HexFormat;
import java.util.function.IntBinaryOperator;

/** The library {@code bit}, for signed 32-bit integers. */
final class BitLibrary {

  /** Adding this rounds a number to an integer in the low bits of the mantissa. */
  private static final double ROUNDING_BIAS = 0x1.8p52;

  private static final int HEX_DIGITS = 8;

  private BitLibrary() {}

  static void install(LuaTable library) {
    library.function("tobit", args -> (double) bits(args, 1));
    library.function("bnot", args -> (double) ~bits(args, 1));
    library.function("bswap", args -> (double) Integer.reverseBytes(bits(args, 1)));
    library.function("band", args -> reduce(args, args.count(), (x, y) -> x & y));
    library.function("bor", args -> reduce(args, args.count(), (x, y) -> x | y));
    library.function("bxor", args -> reduce(args, args.count(), (x, y) -> x ^ y));
    library.function("lshift", args -> reduce(args, 2, (x, y) -> x << y));
    library.function("rshift", args -> reduce(args, 2, (x, y) -> x >>> y));
    library.function("arshift", args -> reduce(args, 2, (x, y) -> x >> y));
    library.function("rol", args -> reduce(args, 2, Integer::rotateLeft));
    library.function("ror", args -> reduce(args, 2, Integer::rotateRight));
    library.function("tohex", BitLibrary::toHex);
  }

  private static int bits(Args args, int position) {
    return (int) Double.doubleToRawLongBits(args.number(position) + ROUNDING_BIAS);
  }

  private static double reduce(Args args, int count, IntBinaryOperator operator) {
    int result = bits(args, 1);
    for (int i = 2; i <= count; i++) {
      result = operator.applyAsInt(result, bits(args, i));
    }
    return result;
  }

  private static String toHex(Args args) {
    int value = bits(args, 1);
    long digits = args.count() < 2 ? HEX_DIGITS : bits(args, 2);
    HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
    return args.meter()
        .counted(format.toHexDigits(value, (int) Math.min(HEX_DIGITS, Math.abs(digits))));
  }
}
