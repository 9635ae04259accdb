package io.miso.redis.context;

import io.miso.grpc.replication.v1.ClientState;
import io.miso.grpc.replication.v1.FunctionState;
import io.miso.redis.command.Client;

/** The state of a family of commands that follows a function to its primary. No method may use the engine. */
public interface MovableState {

  default void export(Client client, ClientState.Builder state) {}

  default void restore(Client client, ClientState state) {}

  default void export(FunctionState.Builder state) {}

  default void restore(FunctionState state) {}

  /** Runs after a route has changed, and before the commands that have waited for that. */
  default void routesChanged() {}
}
