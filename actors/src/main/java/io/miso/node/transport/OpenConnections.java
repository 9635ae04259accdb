package io.miso.node.transport;

import akka.io.Inet;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.socket.KeepAlive;
import java.io.IOException;
import java.net.Socket;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections of one port. At its own limit, Akka HTTP just stops accepting, so the next
 * connection hangs silently. This class sees each connection as a socket option, before anything is
 * read from it. Thread-safe.
 */
public final class OpenConnections extends Inet.AbstractSocketOption {
  private static final Logger log = LoggerFactory.getLogger(OpenConnections.class);

  /** The margin by which the set may grow before closed sockets are removed from it. */
  private static final int FEW = 64;

  private final Limit limit;
  private final int most;
  private final boolean oldestGives;
  private final Descriptors descriptors;
  private final LimitCounts refusals;
  private final Set<Socket> open = new LinkedHashSet<>();
  private int lookAt = FEW;
  private boolean wasSaid;

  private OpenConnections(
      Limit limit, int most, boolean oldestGives, Descriptors descriptors, LimitCounts refusals) {
    this.limit = limit;
    this.most = most;
    this.oldestGives = oldestGives;
    this.descriptors = descriptors;
    this.refusals = refusals;
  }

  /**
   * Returns the limit for the gRPC port. It rejects the newest connection, because existing ones
   * are long-lived and have calls in flight.
   */
  public static OpenConnections ofGrpc(int most, Descriptors descriptors, LimitCounts refusals) {
    return new OpenConnections(Limit.CONNECTIONS, most, false, descriptors, refusals);
  }

  /**
   * Returns the limit for the management port, whose requests are short. It closes the oldest
   * connection for each new one, so that probes are always answered.
   */
  public static OpenConnections ofManagement(
      int most, Descriptors descriptors, LimitCounts refusals) {
    return new OpenConnections(Limit.MANAGEMENT_CONNECTIONS, most, true, descriptors, refusals);
  }

  /**
   * Handles an accepted connection. An exception here would stop the port from accepting others.
   */
  @Override
  public void afterConnect(Socket socket) {
    try {
      KeepAlive.enable(socket.getChannel());
      take(socket);
    } catch (IOException | RuntimeException e) {
      log.debug("a new connection failed: {}", e.toString());
    }
  }

  private synchronized void take(Socket socket) throws IOException {
    if (open.size() >= Math.min(most, lookAt)) {
      open.removeIf(Socket::isClosed);
      lookAt = 2 * open.size() + FEW;
    }
    boolean areMany = open.size() >= most;
    if (!areMany && !descriptors.areShort()) {
      wasSaid &= open.size() > most / 2;
      open.add(socket);
      return;
    }
    Limit reached = areMany ? limit : Limit.FREE_DESCRIPTORS;
    if (oldestGives) {
      endOldest(reached);
      open.add(socket);
    } else {
      refuse(socket, reached);
    }
  }

  private void endOldest(Limit reached) throws IOException {
    Iterator<Socket> each = open.iterator();
    if (each.hasNext()) {
      Socket oldest = each.next();
      each.remove();
      say(reached, "closing the oldest connection for each new one " + refusals.refusedBy(reached));
      if (!oldest.isClosed()) {
        oldest.shutdownInput();
      }
    }
  }

  /**
   * Shuts down the input, so the server closes the connection and executes none of its requests.
   */
  private void refuse(Socket socket, Limit reached) throws IOException {
    String why = "connection limit reached: the node is rejecting new connections "
        + refusals.refusedBy(reached);
    say(reached, why);
    try {
      socket.getChannel().write(Http2Frames.rejection(0, Http2Frames.ENHANCE_YOUR_CALM, why));
    } finally {
      socket.shutdownInput();
    }
  }

  /** Logs once until far fewer connections are open. {@link Descriptors} logs its own shortage. */
  private void say(Limit reached, String what) {
    if (reached == limit && !wasSaid) {
      wasSaid = true;
      log.warn("{} connections are open: {}", open.size(), what);
    }
  }
}
