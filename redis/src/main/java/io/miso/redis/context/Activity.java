package io.miso.redis.context;

import java.util.List;

/**
 * A snapshot of the port's clients, and of one function's slow log. Immutable.
 *
 * @param clients the oldest connections
 * @param slowCommands the newest first
 */
public record Activity(
    int clientsInAll, List<ClientSummary> clients, List<SlowCommand> slowCommands) {

  /**
   * The main fields of {@code CLIENT LIST}.
   *
   * @param function empty until the client has logged in
   */
  public record ClientSummary(
      long id,
      String address,
      String name,
      String library,
      String function,
      int database,
      State state,
      long ageSeconds,
      long idleSeconds,
      long commands,
      String lastCommand) {}

  /** The state of a client's connection. */
  public enum State {
    NORMAL,
    RELAYED,
    BLOCKED,
    SUBSCRIBED,
    MONITORING
  }

  /**
   * An entry of {@code SLOWLOG GET}. Its strings have one character per byte.
   *
   * @param arguments shortened, and without passwords
   */
  public record SlowCommand(
      long id, long atSeconds, long micros, List<String> arguments, String address, String name) {}
}
