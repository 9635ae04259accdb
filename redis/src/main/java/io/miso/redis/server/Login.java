package io.miso.redis.server;

import io.miso.node.operation.ObjectKey;
import io.miso.node.security.Caller;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The identity and the permissions of a client.
 *
 * @param databases the function's databases by index
 * @param mayRead false until the client has authenticated, if the node requires that
 */
record Login(
    String function, List<ObjectKey> databases, Caller caller, boolean mayRead, boolean mayWrite) {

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
