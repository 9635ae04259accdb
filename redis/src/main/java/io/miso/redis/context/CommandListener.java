package io.miso.redis.context;

import io.miso.redis.command.Client;
import io.miso.redis.command.Command;
import java.util.List;

/** Learns how long commands take. */
public interface CommandListener {

  /** Reports a command that a client has sent, with the time of all its runs and without its waits. The commands inside {@code EXEC} and scripts are not reported. */
  void executed(Client client, Command command, byte[][] args, long micros);

  /** Returns the newest commands of a function that the listener has recorded as slow. */
  default List<Activity.SlowCommand> slowCommands(String function, int most) {
    return List.of();
  }
}
