package io.miso.redis.server;

import io.miso.grpc.replication.v1.ClientState;
import io.miso.node.operation.ObjectKey;
import io.miso.node.security.Caller;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The identity and the permissions of a client.
 *
 * @param databases the function's databases by index
 * @param mayRead false until the client has authenticated, if the node requires that
 */
record Login(
    String function, List<ObjectKey> databases, Caller caller, boolean mayRead, boolean mayWrite) {

  /** Returns the login of another node's client. That node has verified the token, and closes the connection when it ends. */
  static Login ofGuest(ClientState state) {
    Set<String> own = Set.of(state.getFunction());
    Caller caller = state.getIsOperator()
        ? Caller.OPERATOR
        : new Caller(
            state.getCaller(),
            own,
            state.getMayWrite() ? own : Set.of(),
            "",
            null,
            Instant.MAX,
            "");
    return of(state.getFunction(), caller, true, state.getMayWrite());
  }

  static Login of(String function, Caller caller, boolean mayRead, boolean mayWrite) {
    return new Login(
        function,
        IntStream.range(0, ObjectKey.DATABASES)
            .mapToObj(index -> ObjectKey.database(function, index))
            .toList(),
        caller,
        mayRead,
        mayWrite);
  }
}
