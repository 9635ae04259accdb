package io.miso.redis.scripting;

import io.miso.redis.command.Call;
import io.miso.redis.command.Flag;
import io.miso.redis.resp.RedisException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The flags of a script or function. Only {@link #NO_WRITES} has an effect in MISO. */
enum ScriptFlag {
  NO_WRITES,
  ALLOW_OOM,
  ALLOW_STALE,
  NO_CLUSTER,
  ALLOW_CROSS_SLOT_KEYS;

  String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Optional<ScriptFlag> parse(String text) {
    return Arrays.stream(values()).filter(flag -> flag.text().equals(text)).findFirst();
  }

  /** Returns true if a script with declared flags may only read. Throws if it may write, but the command is read-only. */
  static boolean isReadOnly(Set<ScriptFlag> flags, Call call) {
    if (!flags.contains(NO_WRITES) && call.command().has(Flag.READONLY)) {
      throw new RedisException("ERR Can not execute a script with write flag using *_ro command.");
    }
    return flags.contains(NO_WRITES);
  }
}
