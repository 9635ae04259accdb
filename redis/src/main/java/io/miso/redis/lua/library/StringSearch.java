package io.miso.redis.lua.library;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Buffer;
import io.miso.redis.lua.Builtin;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaFunction;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Meter;
import io.miso.redis.lua.Vm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The functions of the library {@code string} that use patterns. */
final class StringSearch {

  private static final String SPECIALS = "^$*+?.([%-";

  private StringSearch() {}

  /** Executes {@code find}, which also returns the positions, or {@code match}. */
  static Object first(Args args, boolean withPositions) {
    String text = args.string(1);
    String pattern = args.string(2);
    int from =
        Math.min(text.length(), Math.max(0, StringLibrary.absolute(args.integer(3, 1), text) - 1));
    if (withPositions && (Lua.isTrue(args.get(4)) || isPlain(pattern))) {
      return findPlain(args.meter(), text, pattern, from);
    }
    PatternMatcher matcher = new PatternMatcher(args.meter(), text, pattern, true);
    if (!matcher.find(from)) {
      return NIL;
    }
    List<Object> results = new ArrayList<>();
    if (withPositions) {
      results.add(matcher.start() + 1.0);
      results.add((double) matcher.end());
    }
    Collections.addAll(results, matcher.captures(!withPositions));
    return results.toArray();
  }

  private static boolean isPlain(String pattern) {
    return StringFormat.untilZero(pattern)
        .chars()
        .noneMatch(character -> SPECIALS.indexOf(character) >= 0);
  }

  /** Unlike {@link String#indexOf(String)}, which can take quadratic time, this observes the time limit. */
  private static Object findPlain(Meter meter, String text, String wanted, int from) {
    int start = from;
    while (start >= 0 && start + wanted.length() <= text.length()) {
      if (text.startsWith(wanted, start)) {
        return Lua.results(start + 1.0, (double) start + wanted.length());
      }
      meter.work(wanted.length());
      start = text.indexOf(wanted.charAt(0), start + 1);
    }
    return NIL;
  }

  /** Returns the pattern for a matcher that lives while Lua code runs. It can be a copy of the argument. */
  private static String keptPattern(Args args) {
    return args.meter().counted(StringFormat.untilZero(args.string(2)));
  }

  static Builtin iterator(Args args) {
    String text = args.string(1);
    String pattern = keptPattern(args);
    PatternMatcher matcher = new PatternMatcher(args.meter(), text, pattern, false);
    return new Builtin(
        call -> matcher.findNext() ? matcher.captures(true) : Lua.results(), text, pattern);
  }

  static Object replace(Args args) {
    String text = args.string(1);
    String pattern = keptPattern(args);
    args.vm().hold(pattern);
    PatternMatcher matcher = new PatternMatcher(args.meter(), text, pattern, true);
    Object replacement = args.get(3) instanceof Double ? args.string(3) : args.get(3);
    int max = args.integer(4, Integer.MAX_VALUE);
    args.check(
        replacement instanceof String
            || replacement instanceof LuaTable
            || replacement instanceof LuaFunction,
        3,
        "string/function/table expected");
    Buffer result = new Buffer(args.meter());
    args.vm().hold(result);
    int copied = 0;
    int count = 0;
    while (count < max && matcher.findNext()) {
      count++;
      result.add(text, copied, matcher.start());
      copied = matcher.end();
      if (replacement instanceof String template) {
        expand(template, matcher, result);
      } else {
        result.add(lookUp(args.vm(), replacement, matcher));
      }
    }
    return Lua.results(result.add(text, copied, text.length()).build(), (double) count);
  }

  private static void expand(String template, PatternMatcher matcher, Buffer result) {
    int position = 0;
    while (position < template.length()) {
      char next = template.charAt(position++);
      if (next != '%') {
        result.add(next);
        continue;
      }
      char escaped = position < template.length() ? template.charAt(position++) : '\0';
      if (escaped >= '1' && escaped <= '9') {
        result.add(Lua.describe(matcher.capture(escaped - '1')));
      } else {
        result.add(escaped == '0' ? matcher.matched() : String.valueOf(escaped));
      }
    }
  }

  private static String lookUp(Vm vm, Object replacement, PatternMatcher matcher) {
    Object value = replacement instanceof LuaTable
        ? vm.operators().index(replacement, matcher.capture(0))
        : vm.callForValue(replacement, matcher.captures(true));
    String text = Lua.isTrue(value) ? Lua.asString(value) : matcher.matched();
    if (text == null) {
      throw new LuaError("invalid replacement value (a " + Lua.typeName(value) + ")");
    }
    return text;
  }
}
