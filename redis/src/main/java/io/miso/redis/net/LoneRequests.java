package io.miso.redis.net;

import io.miso.node.socket.SocketLoop;
import java.util.ArrayList;
import java.util.List;

/** Collects the single requests that arrive in one poll of the sockets, so that their data is prefetched together, like that of a pipeline. */
final class LoneRequests {

  /** A larger batch would keep its first clients waiting, without making more loads overlap. */
  private static final int MAX_REQUESTS = 16;

  private final SocketLoop loop;
  private final Runnable serveAll = this::serveAll;
  private List<Connection> connections = new ArrayList<>();

  LoneRequests(SocketLoop loop) {
    this.loop = loop;
  }

  /** Adds a connection that has parsed one request. It gets its turn after the poll at the latest. */
  void add(Connection connection) {
    connections.add(connection);
    if (connections.size() == MAX_REQUESTS
        || (connections.size() == 1 && !loop.tryExecute(serveAll))) {
      serveAll();
    }
  }

  private void serveAll() {
    if (connections.isEmpty()) {
      return;
    }
    List<Connection> batch = connections;
    connections = new ArrayList<>();
    try {
      prefetch(batch);
      batch.forEach(Connection::takeTurn);
    } catch (RuntimeException | Error e) {
      // One connection's failure must not leave the others without a turn.
      batch.forEach(Connection::resume);
      throw e;
    }
  }

  /** Uses the first client's database for all. Most clients use the same one, and a wrong guess only costs time. */
  private static void prefetch(List<Connection> batch) {
    if (batch.size() > 1) {
      List<byte[][]> requests = new ArrayList<>(batch.size());
      batch.forEach(each -> each.addNextRequest(requests));
      batch.get(0).prefetch(requests);
    }
  }
}
