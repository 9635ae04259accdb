package io.miso.redis.context;

import io.miso.redis.command.Client;
import io.miso.redis.command.Command;

/** Learns how long commands take. While there is a listener, each command costs two readings of the clock. */
public interface CommandListener {

  /** Reports a command that a client has sent, after its last run. The commands inside {@code EXEC} and scripts are not reported. */
  void executed(Client client, Command command, byte[][] args, long micros);
}
