package io.miso.app.export;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The value of a Redis key, as the commands that create it.
 *
 * @param name the name of the key's CRDT
 * @param commands the words of each command without the key, so that a line cannot write another key
 */
public record RedisValue(
    long line,
    String function,
    String object,
    String name,
    List<List<byte[]>> commands,
    Optional<Instant> expiresAt)
    implements ExportedValue {

  /** The {@code type} of such a line. */
  static final String TYPE = "Redis";

  /** The commands that a line may have. */
  static final List<String> COMMANDS = List.of(
      "SET", "PFMERGE", "HSET", "SADD", "ZADD", "RPUSH", "XADD", "XSETID", "XGROUP", "XCLAIM");

  /** Returns the words of a command without its key. */
  public static List<byte[]> withoutKey(List<byte[]> command) {
    List<byte[]> words = new ArrayList<>(command);
    words.remove(keyPosition(command));
    return words;
  }

  /** Reverses {@link #withoutKey}. */
  public static List<byte[]> withKey(List<byte[]> command, byte[] key) {
    List<byte[]> words = new ArrayList<>(command);
    words.add(keyPosition(command), key);
    return words;
  }

  /** Returns true if a line may have this command. */
  static boolean isAllowed(List<byte[]> command) {
    return !command.isEmpty()
        && COMMANDS.contains(nameOf(command))
        && command.size() >= keyPosition(command);
  }

  private static int keyPosition(List<byte[]> command) {
    return nameOf(command).equals("XGROUP") ? 2 : 1;
  }

  private static String nameOf(List<byte[]> command) {
    return new String(command.get(0), StandardCharsets.UTF_8);
  }
}
