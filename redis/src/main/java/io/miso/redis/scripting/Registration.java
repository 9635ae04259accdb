package io.miso.redis.scripting;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaFunction;
import io.miso.redis.lua.LuaTable;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the arguments of {@code server.register_function}. */
final class Registration {

  private static final String API = "server.register_function";

  private final Args args;
  private @Nullable String name;
  private @Nullable LuaFunction callback;
  private @Nullable String description;
  private final Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);

  private Registration(Args args) {
    this.args = args;
  }

  static Library.Export parse(Args args) {
    Registration registration = new Registration(args);
    if (args.count() == 1) {
      registration.named();
    } else if (args.count() == 2) {
      registration.name = registration.string(args.get(1), "first argument");
      registration.callback = registration.function(args.get(2), "second argument");
    } else {
      throw ServerApi.error(args, "wrong number of arguments to " + API);
    }
    return registration.export();
  }

  private void named() {
    if (!(args.get(1) instanceof LuaTable fields)) {
      throw error(
          "calling " + API
              + " with a single argument is only applicable to Lua table (representing named arguments).");
    }
    for (Object key : fields.keys()) {
      Object value = fields.get(key);
      switch (Lua.describe(key).toLowerCase(Locale.ROOT)) {
        case "function_name" -> name = string(value, "function_name argument given");
        case "description" -> description = string(value, "description argument given");
        case "callback" -> callback = function(value, "callback argument given");
        case "flags" -> addFlags(value);
        default -> throw error("unknown argument given to " + API);
      }
    }
  }

  private void addFlags(Object value) {
    if (!(value instanceof LuaTable names)) {
      throw error("flags argument to " + API + " must be a table representing function flags");
    }
    for (int i = 1; names.get(i) != NIL; i++) {
      flags.add(ScriptFlag.parse(Lua.describe(names.get(i)).toLowerCase(Locale.ROOT))
          .orElseThrow(() -> error("unknown flag given")));
    }
  }

  private Library.Export export() {
    if (name == null) {
      throw error(API + " must get a function name argument");
    } else if (callback == null) {
      throw error(API + " must get a callback argument");
    } else if (!Library.isValidName(name)) {
      throw error(Library.NAME_RULE);
    }
    return new Library.Export(name, callback, description, flags);
  }

  private String string(Object value, String argument) {
    String text = Lua.asString(value);
    if (text == null) {
      throw error(argument + " to " + API + " must be a string");
    }
    return text;
  }

  private LuaFunction function(Object value, String argument) {
    if (value instanceof LuaFunction function) {
      return function;
    }
    throw error(argument + " to " + API + " must be a function");
  }

  private LuaError error(String message) {
    return ServerApi.error(args, message);
  }
}
