package io.miso.node;

import io.miso.grpc.node.v1.StatusResponse;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;

/** A server on a node's databases, such as the Redis port, that shuts down with the node. Any thread calls the methods. */
public interface AttachedServer {

  /** Returns the address that the server is configured to listen on. */
  InetSocketAddress socketAddress();

  /** Returns the number of commands so far, for the node's status. */
  long operations();

  /** Adds the server's description to the node's status. */
  void describe(StatusResponse.Builder status);

  /** Stops listening. The stage completes when the commands that have arrived are finished. */
  CompletionStage<?> drain();

  /** Closes all sockets. The stage completes when no further command can run. This method is idempotent. */
  CompletionStage<?> stop();
}
