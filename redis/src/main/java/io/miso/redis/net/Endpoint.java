package io.miso.redis.net;

import java.io.IOException;

/** A client's end of a {@link Connection}: a socket, or a tunnel from another node. */
public interface Endpoint extends Transport {

  /** Starts to call {@link Connection#ready} when there is input. */
  void attach(Connection connection) throws IOException;

  String remoteAddress();

  String localAddress();

  /** Selects the events that end the wait for the next turn. The connection calls this at the end of each turn. */
  void watch(boolean reads, boolean writes);

  /** Ends the output, but keeps reading. */
  void shutdownOutput() throws IOException;

  void close();
}
