package io.miso.redis.command;

import io.miso.redis.resp.Reply;
import java.util.Set;

/**
 * One row of the {@link CommandTable}.
 *
 * @param name in lower case; {@code client|list} for a subcommand
 * @param group as in Redis's documentation, such as {@code sorted-set}
 * @param arity the number of arguments including the name; negative for a minimum
 * @param summary one sentence for {@code COMMAND DOCS} and the reference
 * @param merge the behaviour under concurrent writes on other nodes, for the reference
 */
public record Command(
    String name,
    String group,
    int arity,
    Set<Flag> flags,
    KeySpec keys,
    String summary,
    String merge,
    Handler handler) {

  /**
   * Executes a command on the databases' event loop. It must not block. It runs again from the start if the transaction has to wait for data, so it
   * must leave all effects outside the databases to {@link Call#afterCommit}, and must not catch the engine's exceptions.
   */
  @FunctionalInterface
  public interface Handler {
    Reply run(Call call);
  }

  /** Returns true if an argument can contain a password, so that no log may show it. */
  public boolean isSecret(int position) {
    return switch (name) {
      case "auth", "hello" -> position > 0;
      case "config|set" -> position > 1;
      default -> false;
    };
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /** Returns true if the command accepts this number of arguments, including its name. */
  public boolean accepts(int arguments) {
    return arity < 0 ? arguments >= -arity : arguments == arity;
  }
}
