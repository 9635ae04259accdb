package io.miso.bench.failover;

import io.miso.bench.comparison.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Three servers with the same data, of which one is the primary. */
interface ServerSet extends AutoCloseable {
  /** Returns the primary if both other servers follow it. */
  Optional<Server> settledPrimary();

  /** Returns the port to which a client connects now, if it is not on the failing server's machine. */
  int clientPort(int client, Server failing);

  /** Replaces a failed primary by an empty replica. */
  void replace(Server failed) throws Exception;

  @Override
  void close();

  default Server awaitPrimary() throws Exception {
    List<Server> found = new ArrayList<>();
    Wait.until(
        "two servers follow a primary",
        Duration.ofMillis(250),
        () -> settledPrimary().map(found::add).isPresent());
    return found.get(0);
  }
}
