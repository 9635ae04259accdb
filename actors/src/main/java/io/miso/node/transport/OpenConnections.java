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
 * The connections of one port. Akka HTTP only stops accepting at a limit of its own, so that one more hangs without a word; here it comes by as a
 * socket option, before anything is read of it. Thread-safe.
 */
public final class OpenConnections extends Inet.AbstractSocketOption {
  private static final Logger log = LoggerFactory.getLogger(OpenConnections.class);

  /** Closed ones are looked for once there are so many more. */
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

  /** Of the gRPC port, where connections are long and have calls under way: one more is refused. */
  public static OpenConnections ofGrpc(int most, Descriptors descriptors, LimitCounts refusals) {
    return new OpenConnections(Limit.CONNECTIONS, most, false, descriptors, refusals);
  }

  /** Of the management port, whose requests take a moment: the oldest connection ends for one more, so that probes are answered. */
  public static OpenConnections ofManagement(
      int most, Descriptors descriptors, LimitCounts refusals) {
    return new OpenConnections(Limit.MANAGEMENT_CONNECTIONS, most, true, descriptors, refusals);
  }

  /** A connection was accepted. Whoever throws here ends the accepting of others. */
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

  /** Without input the server closes it, and nothing is done of what the client has sent already. */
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

  /** Once until far fewer are open. That descriptors are short is said by those who count them. */
  private void say(Limit reached, String what) {
    if (reached == limit && !wasSaid) {
      wasSaid = true;
      log.warn("{} connections are open: {}", open.size(), what);
    }
  }
}
