package io.miso.app.export;

import io.miso.redis.resp.Numbers;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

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
      "SET", "PFMERGE", "HSET", "HSETEX", "SADD", "ZADD", "RPUSH", "XADD", "XSETID", "XGROUP",
      "XCLAIM");

  private static final Set<String> ZADD_OPTIONS = Set.of("NX", "XX", "GT", "LT", "CH", "INCR");

  /** Returns true if the value is one {@code SET} without options. */
  public boolean isPlainString() {
    return commands.size() == 1
        && nameOf(commands.get(0)).equals("SET")
        && commands.get(0).size() == 2;
  }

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

  /** Finds the usual mistakes of editing in an allowed command. The node checks the rest. */
  static Optional<String> mistake(List<byte[]> command) {
    String name = nameOf(command);
    if (command.size() == 1 && !name.equals("PFMERGE")) {
      return Optional.of(name + " has no arguments");
    }
    if (name.equals("HSET") && command.size() % 2 == 0) {
      return Optional.of("HSET needs a value for each field");
    }
    return name.equals("ZADD") ? mistakeInScores(command) : Optional.empty();
  }

  private static Optional<String> mistakeInScores(List<byte[]> command) {
    List<byte[]> pairs = command.stream()
        .skip(1)
        .dropWhile(word -> ZADD_OPTIONS.contains(text(word).toUpperCase(Locale.ROOT)))
        .toList();
    if (pairs.size() % 2 != 0) {
      return Optional.of("ZADD needs a score before each member");
    }
    return IntStream.range(0, pairs.size() / 2)
        .mapToObj(i -> pairs.get(2 * i))
        .filter(score -> Double.isNaN(Numbers.parseDouble(score)))
        .findFirst()
        .map(score -> "the score '" + text(score) + "' must be a number such as 1234.5");
  }

  private static int keyPosition(List<byte[]> command) {
    return nameOf(command).equals("XGROUP") ? 2 : 1;
  }

  private static String nameOf(List<byte[]> command) {
    return text(command.get(0));
  }

  private static String text(byte[] word) {
    return new String(word, StandardCharsets.UTF_8);
  }
}
