package io.miso.sdk;

import io.miso.surroundings.Address;
import java.time.Duration;

/**
 * The settings of a connection to a daemon. {@link MisoBuilder} creates and validates them.
 *
 * @param nodeName the node's label in registrations; may be empty
 * @param replicaId the name of this function instance
 * @param connectTimeout a positive duration
 * @param callTimeout a positive duration
 * @param session the queueing and resumption settings
 * @param tokenFile the file with the function's token, read at each connection attempt; empty if
 *     there is no token
 * @param restoreMode which peers the node asks about new names
 */
public record ConnectionSettings(
    String host,
    int port,
    String function,
    String nodeName,
    String replicaId,
    Duration connectTimeout,
    Duration callTimeout,
    SessionSettings session,
    String tokenFile,
    RestoreMode restoreMode) {

  /** Creates settings that leave the restore mode to the node. */
  public ConnectionSettings(
      String host,
      int port,
      String function,
      String nodeName,
      String replicaId,
      Duration connectTimeout,
      Duration callTimeout,
      SessionSettings session,
      String tokenFile) {
    this(
        host,
        port,
        function,
        nodeName,
        replicaId,
        connectTimeout,
        callTimeout,
        session,
        tokenFile,
        RestoreMode.NODE_DEFAULT);
  }

  /** Creates settings without a token file. */
  public ConnectionSettings(
      String host,
      int port,
      String function,
      String nodeName,
      String replicaId,
      Duration connectTimeout,
      Duration callTimeout,
      SessionSettings session) {
    this(host, port, function, nodeName, replicaId, connectTimeout, callTimeout, session, "");
  }

  /** Returns the daemon's address as {@code host:port}. */
  public String address() {
    return new Address(host, port).toString();
  }
}
