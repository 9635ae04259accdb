package io.miso.redis.scripting;

import io.miso.redis.command.Call;
import io.miso.redis.command.Flag;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.Meter;
import io.miso.redis.lua.Prototype;
import io.miso.redis.lua.compiler.Compiler;
import io.miso.redis.resp.RedisException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A compiled script.
 *
 * @param flags null if the script has no shebang
 * @param bytes its estimated memory
 */
record Script(
    String sha, String source, Prototype code, @Nullable Set<ScriptFlag> flags, long bytes) {

  private static final String FLAGS_OPTION = "flags=";

  /** Compiles source, or throws a {@link RedisException}. */
  static Script compile(String sha, String source, Meter meter) {
    Shebang shebang = source.startsWith(Shebang.PREFIX)
        ? Shebang.parse(source, "ERR Invalid script shebang")
        : null;
    Set<ScriptFlag> flags = shebang == null ? null : flagsOf(shebang);
    try {
      Prototype code =
          Compiler.compile(shebang == null ? source : shebang.body(), "user_script", meter);
      return new Script(sha, source, code, flags, source.length() + code.bytes());
    } catch (LuaError e) {
      throw new RedisException("ERR Error compiling script (new function): " + e.text());
    }
  }

  private static Set<ScriptFlag> flagsOf(Shebang shebang) {
    if (!shebang.engine().equals("lua")) {
      throw new RedisException(
          "ERR Unexpected engine in script shebang: " + Shebang.PREFIX + shebang.engine());
    }
    Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
    for (String option : shebang.options()) {
      if (!option.startsWith(FLAGS_OPTION)) {
        throw new RedisException("ERR Unknown lua shebang option: " + option);
      }
      String names = option.substring(FLAGS_OPTION.length());
      for (String name : names.isEmpty() ? List.<String>of() : List.of(names.split(",", -1))) {
        flags.add(ScriptFlag.parse(name)
            .orElseThrow(
                () -> new RedisException("ERR Unexpected flag in script shebang: " + name)));
      }
    }
    return flags;
  }

  static String sha1(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-1", e);
    }
  }

  boolean isReadOnly(Call call) {
    return flags == null ? call.command().has(Flag.READONLY) : ScriptFlag.isReadOnly(flags, call);
  }
}
