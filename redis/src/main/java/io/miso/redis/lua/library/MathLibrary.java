package io.miso.redis.lua.library;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Operators;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Supplier;

/** The library {@code math}. */
final class MathLibrary {

  private static final double RADIANS_PER_DEGREE = Math.PI / 180;

  /** Scaling by two to this power makes a subnormal number normal. */
  private static final int SUBNORMAL_SHIFT = 54;

  private static final Map<String, DoubleUnaryOperator> UNARY = Map.ofEntries(
      Map.entry("abs", Math::abs),
      Map.entry("acos", Math::acos),
      Map.entry("asin", Math::asin),
      Map.entry("atan", Math::atan),
      Map.entry("ceil", Math::ceil),
      Map.entry("cos", Math::cos),
      Map.entry("cosh", Math::cosh),
      Map.entry("deg", x -> x / RADIANS_PER_DEGREE),
      Map.entry("exp", Math::exp),
      Map.entry("floor", Math::floor),
      Map.entry("log", Math::log),
      Map.entry("log10", Math::log10),
      Map.entry("rad", x -> x * RADIANS_PER_DEGREE),
      Map.entry("sin", Math::sin),
      Map.entry("sinh", Math::sinh),
      Map.entry("sqrt", Math::sqrt),
      Map.entry("tan", Math::tan),
      Map.entry("tanh", Math::tanh));
  private static final Map<String, DoubleBinaryOperator> BINARY = Map.of(
      "atan2", Math::atan2,
      "fmod", (x, y) -> x % y,
      "mod", (x, y) -> x % y,
      "pow", Operators::power,
      "ldexp", (x, exponent) -> Math.scalb(x, (int) exponent));

  private MathLibrary() {}

  static void install(LuaTable library, Supplier<Rand48> random) {
    library.put("pi", Math.PI);
    library.put("huge", Double.POSITIVE_INFINITY);
    new TreeMap<>(UNARY)
        .forEach((name, function) ->
            library.function(name, args -> function.applyAsDouble(args.number(1))));
    new TreeMap<>(BINARY)
        .forEach((name, function) ->
            library.function(name, args -> function.applyAsDouble(args.number(1), args.number(2))));
    library.function("max", args -> reduce(args, (best, next) -> next > best ? next : best));
    library.function("min", args -> reduce(args, (best, next) -> next < best ? next : best));
    library.function("modf", args -> splitFraction(args.number(1)));
    library.function("frexp", args -> splitExponent(args.number(1)));
    library.function("random", args -> random(args, random.get().next()));
    library.function("randomseed", args -> {
      random.get().seed((int) Lua.toLong(args.number(1)));
      return Lua.results();
    });
  }

  private static double reduce(Args args, DoubleBinaryOperator choice) {
    double best = args.number(1);
    for (int i = 2; i <= args.count(); i++) {
      best = choice.applyAsDouble(best, args.number(i));
    }
    return best;
  }

  private static Object splitFraction(double value) {
    double whole = value < 0 ? Math.ceil(value) : Math.floor(value);
    return Lua.results(whole, Math.copySign(Double.isInfinite(value) ? 0 : value - whole, value));
  }

  private static Object splitExponent(double value) {
    if (value == 0 || !Double.isFinite(value)) {
      return Lua.results(value, 0.0);
    }
    int shift = Math.abs(value) < Double.MIN_NORMAL ? SUBNORMAL_SHIFT : 0;
    int exponent = Math.getExponent(Math.scalb(value, shift)) - shift + 1;
    return Lua.results(Math.scalb(value, -exponent), (double) exponent);
  }

  private static double random(Args args, double fraction) {
    if (args.count() == 0) {
      return fraction;
    } else if (args.count() > 2) {
      throw new LuaError("wrong number of arguments");
    }
    double lowest = args.count() == 1 ? 1 : args.integer(1);
    double highest = args.integer(args.count());
    args.check(lowest <= highest, args.count(), "interval is empty");
    return Math.floor(fraction * (highest - lowest + 1)) + lowest;
  }
}
