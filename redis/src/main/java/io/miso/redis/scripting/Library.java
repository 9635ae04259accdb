package io.miso.redis.scripting;

import io.miso.redis.lua.LuaFunction;
import io.miso.redis.resp.RedisException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A function library that has been loaded into a sandbox. */
record Library(String name, String source, List<Export> functions) {

  static final String NAME_RULE =
      "Library names can only contain letters, numbers, or underscores(_) and must be at least one character long";

  private static final Pattern NAME = Pattern.compile("\\w++");
  private static final String NAME_OPTION = "name=";

  /** A function that {@code FCALL} can call. */
  record Export(
      String name, LuaFunction callback, @Nullable String description, Set<ScriptFlag> flags) {

    /** Returns the name in the form in which names are compared. */
    String key() {
      return name.toLowerCase(Locale.ROOT);
    }
  }

  static boolean isValidName(String name) {
    return NAME.matcher(name).matches();
  }

  /** Parses the first line of a library's source. */
  static Shebang shebang(String source) {
    if (!source.startsWith(Shebang.PREFIX)) {
      throw new RedisException("ERR Missing library metadata");
    }
    return Shebang.parse(source, "ERR Invalid library metadata");
  }

  /** Checks the first line of a library's source, and returns the name in it. */
  static String nameOf(String source) {
    Shebang shebang = shebang(source);
    String name = null;
    for (String option : shebang.options()) {
      if (!option.regionMatches(true, 0, NAME_OPTION, 0, NAME_OPTION.length())) {
        throw new RedisException("ERR Invalid metadata value given: " + option);
      } else if (name != null) {
        throw new RedisException(
            "ERR Invalid metadata value, name argument was given multiple times");
      }
      name = option.substring(NAME_OPTION.length());
    }
    if (name == null) {
      throw new RedisException("ERR Library name was not given");
    } else if (!isValidName(name)) {
      throw new RedisException("ERR " + NAME_RULE);
    } else if (!shebang.engine().equalsIgnoreCase("lua")) {
      throw new RedisException("ERR Engine '" + shebang.engine() + "' not found");
    }
    return name;
  }

  /** Returns the Lua values that the library keeps alive. */
  Stream<Object> roots() {
    return Stream.concat(
        Stream.of(source),
        functions.stream()
            .flatMap(function -> Stream.of(
                function.name(),
                function.callback(),
                Objects.requireNonNullElse(function.description(), ""))));
  }
}
