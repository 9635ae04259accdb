package io.miso.redis.context;

import io.miso.redis.command.Client;
import io.miso.redis.command.Command;

/** Learns how long commands take. */
public interface CommandListener {

  /** Reports a command that a client has sent, with the time of all its runs and without its waits. The commands inside {@code EXEC} and scripts are not reported. */
  void executed(Client client, Command command, byte[][] args, long micros);
}
