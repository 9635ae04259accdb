package io.miso.redis.lua;

import static io.miso.redis.lua.Nil.NIL;

/** Lua's operators, with their coercions and metamethods. */
public final class Operators {

  private static final int MAX_METATABLE_CHAIN = 100;
  private static final int NO_ORIGIN = -1;

  private final Vm vm;

  Operators(Vm vm) {
    this.vm = vm;
  }

  /** Returns {@code object[key]}. */
  public Object index(Object object, Object key) {
    Object current = object;
    for (int i = 0; i < MAX_METATABLE_CHAIN; i++) {
      Object value = current instanceof LuaTable table ? table.get(key) : NIL;
      Object handler = value == NIL ? accessHandler(current, "__index", i) : NIL;
      if (handler == NIL) {
        return value;
      } else if (handler instanceof LuaFunction) {
        return vm.callForValue(handler, current, key);
      }
      current = handler;
    }
    throw new LuaError("loop in gettable");
  }

  void assign(Object object, Object key, Object value) {
    Object current = object;
    for (int i = 0; i < MAX_METATABLE_CHAIN; i++) {
      Object handler = accessHandler(current, "__newindex", i);
      if (current instanceof LuaTable table) {
        table.requireWritable();
        if (handler == NIL || table.get(key) != NIL) {
          table.put(key, value);
          return;
        }
      }
      if (handler instanceof LuaFunction) {
        vm.call(handler, current, key, value);
        return;
      }
      current = handler;
    }
    throw new LuaError("loop in settable");
  }

  private Object accessHandler(Object object, String event, int linksFollowed) {
    Object handler = vm.metamethod(object, event);
    if (handler == NIL && !(object instanceof LuaTable)) {
      throw typeError("index", object, linksFollowed == 0 ? 0 : NO_ORIGIN);
    }
    return handler;
  }

  Object arithmetic(Op op, Object left, Object right) {
    Double x = Lua.asNumber(left);
    Double y = Lua.asNumber(right);
    if (x != null && y != null) {
      return compute(op, x, y);
    }
    Object handler = eitherHandler(left, right, op.event());
    if (handler == NIL) {
      throw typeError("perform arithmetic on", x == null ? left : right, x == null ? 0 : 1);
    }
    return vm.callForValue(handler, left, right);
  }

  private static double compute(Op op, double x, double y) {
    return switch (op) {
      case ADD -> x + y;
      case SUB -> x - y;
      case MUL -> x * y;
      case DIV -> x / y;
      case MOD -> x - Math.floor(x / y) * y;
      case POW -> power(x, y);
      case UNM -> -x;
      default -> throw new IllegalArgumentException("not arithmetic: " + op);
    };
  }

  /** Returns C's {@code pow}, which differs from Java's for the bases 1 and -1. */
  public static double power(double base, double exponent) {
    return base == 1 || (base == -1 && Double.isInfinite(exponent)) ? 1 : Math.pow(base, exponent);
  }

  double length(Object value) {
    if (value instanceof String text) {
      return text.length();
    } else if (value instanceof LuaTable table) {
      return table.length();
    }
    throw typeError("get length of", value, 0);
  }

  /** Replaces the values from a position on by their concatenation, which associates to the right. */
  void concatenate(CallStack stack, int first) {
    while (stack.top() > first + 1) {
      int start = stack.top();
      while (start > first && isText(stack.get(start - 1))) {
        start--;
      }
      int count = stack.top() - start;
      if (count >= 2) {
        stack.replace(count, join(stack.copyFrom(start)));
        continue;
      }
      int position = stack.top() - 2;
      Object left = stack.get(position);
      Object right = stack.peek();
      Object handler = eitherHandler(left, right, "__concat");
      if (handler == NIL) {
        int culprit = isText(left) ? position + 1 : position;
        throw typeError("concatenate", stack.get(culprit), culprit - first);
      }
      stack.replace(2, vm.callForValue(handler, left, right));
    }
  }

  private static boolean isText(Object value) {
    return value instanceof String || value instanceof Double;
  }

  private String join(Object[] values) {
    String[] parts = new String[values.length];
    long length = 0;
    for (int i = 0; i < parts.length; i++) {
      parts[i] = Lua.describe(values[i]);
      length += parts[i].length();
    }
    vm.meter().allocateString(length);
    return String.join("", parts);
  }

  boolean equal(Object left, Object right) {
    if (Lua.rawEquals(left, right)) {
      return true;
    }
    Object handler = left instanceof LuaTable ? sharedHandler(left, right, "__eq") : NIL;
    return handler != NIL && Lua.isTrue(vm.callForValue(handler, left, right));
  }

  public boolean less(Object left, Object right) {
    if (left instanceof Double x && right instanceof Double y) {
      return x < y;
    } else if (left instanceof String x && right instanceof String y) {
      return x.compareTo(y) < 0;
    }
    Object handler = sharedHandler(left, right, "__lt");
    if (handler == NIL) {
      throw orderError(left, right);
    }
    return Lua.isTrue(vm.callForValue(handler, left, right));
  }

  boolean lessOrEqual(Object left, Object right) {
    if (left instanceof Double x && right instanceof Double y) {
      return x <= y;
    } else if (left instanceof String x && right instanceof String y) {
      return x.compareTo(y) <= 0;
    }
    Object handler = sharedHandler(left, right, "__le");
    if (handler != NIL) {
      return Lua.isTrue(vm.callForValue(handler, left, right));
    }
    Object opposite = sharedHandler(left, right, "__lt");
    if (opposite == NIL) {
      throw orderError(left, right);
    }
    return !Lua.isTrue(vm.callForValue(opposite, right, left));
  }

  private Object eitherHandler(Object left, Object right, String event) {
    Object handler = vm.metamethod(left, event);
    return handler != NIL ? handler : vm.metamethod(right, event);
  }

  private Object sharedHandler(Object left, Object right, String event) {
    Object handler = vm.metamethod(left, event);
    return Lua.rawEquals(handler, vm.metamethod(right, event)) ? handler : NIL;
  }

  private static LuaError orderError(Object left, Object right) {
    String first = Lua.typeName(left);
    String second = Lua.typeName(right);
    return new LuaError("attempt to compare "
        + (first.equals(second) ? "two " + first + " values" : first + " with " + second));
  }

  /** Returns the error for a value that the current instruction consumes at a position. */
  LuaError typeError(String action, Object value, int position) {
    Instruction.Origin origin = vm.stack().origin(0, position);
    String type = "a " + Lua.typeName(value) + " value";
    String subject =
        origin.kind().isEmpty() ? type : origin.kind() + " '" + origin.name() + "' (" + type + ")";
    return LuaError.of(vm.stack().where(0) + "attempt to " + action + " " + subject);
  }
}
