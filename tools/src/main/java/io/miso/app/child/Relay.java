package io.miso.app.child;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP relay to a node on this machine, whose connections can be broken on demand. */
public final class Relay implements Closeable {
  private static final int CHUNK_BYTES = 4_096;

  /**
   * In a series of breaks, the first connection breaks after this many response bytes, and each
   * later one after this many more than the previous.
   */
  private static final int STEP_BYTES = 1_000;

  private final ServerSocket listening;
  private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();
  private final AtomicInteger directConnections = new AtomicInteger();
  private volatile boolean closedOff;
  private final Set<Link> links = new HashSet<>();
  private int breaksLeft;
  private int breaksMade;
  private int bytesToBreak;

  /** One connection, of two sockets. */
  private static final class Link {
    private final Socket instance;
    private final Socket node;
    private volatile boolean silent;
    private volatile boolean broken;

    Link(Socket instance, Socket node) {
      this.instance = instance;
      this.node = node;
    }
  }

  /** Listens on a free port, and forwards to the node's port on this machine. */
  public Relay(int node) {
    this(InetAddress.getLoopbackAddress(), 0, node);
  }

  /** Listens on an address of this machine. */
  public Relay(InetAddress address, int port, int node) {
    listening = listen(address, port, node, () -> {});
  }

  /** Also forwards the node's direct port, under the same number. Its connections break like the others. */
  public void forwardDirectPort(int port) {
    var unused = listen(listening.getInetAddress(), port, port, directConnections::incrementAndGet);
  }

  /** Returns how many connections the direct port has accepted. */
  public int directConnections() {
    return directConnections.get();
  }

  private ServerSocket listen(InetAddress address, int port, int target, Runnable accepted) {
    try {
      ServerSocket listener = new ServerSocket(port, 50, address);
      listeners.add(listener);
      inThread(() -> accept(listener, target, accepted));
      return listener;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot listen on " + address.getHostAddress() + ":" + port, e);
    }
  }

  public String host() {
    return listening.getInetAddress().getHostAddress();
  }

  public int port() {
    return listening.getLocalPort();
  }

  /** Resets all connections, so that data in flight is lost. */
  public synchronized void cut() {
    links.forEach(Relay::reset);
    links.clear();
  }

  /** Resets all connections, and rejects new ones until {@link #open}. */
  public synchronized void closeOff() {
    closedOff = true;
    cut();
  }

  public void open() {
    closedOff = false;
  }

  public boolean isOpen() {
    return !closedOff;
  }

  /** Drops all further bytes from the node on the current connections. */
  public synchronized void silence() {
    links.forEach(link -> link.silent = true);
  }

  /**
   * Breaks the current connection and the following ones, {@code times} in all, in the middle of
   * the node's responses.
   */
  public synchronized void breakSoon(int times) {
    breaksLeft = times;
    breaksMade = 0;
    bytesToBreak = STEP_BYTES;
  }

  /** Cancels the remaining breaks, and returns how many were made. */
  public synchronized int breaksMade() {
    breaksLeft = 0;
    return breaksMade;
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    cut();
  }

  private void accept(ServerSocket listener, int target, Runnable accepted) {
    while (!listener.isClosed()) {
      try {
        link(listener.accept(), target);
        accepted.run();
      } catch (IOException e) {
        // The relay is closed, or the node is down and the client's connection was closed.
      }
    }
  }

  private void link(Socket instance, int target) throws IOException {
    Socket toNode;
    try {
      toNode = new Socket(InetAddress.getLoopbackAddress(), target);
    } catch (IOException e) {
      instance.close();
      throw e;
    }
    instance.setTcpNoDelay(true);
    toNode.setTcpNoDelay(true);
    Link link = new Link(instance, toNode);
    synchronized (this) {
      if (closedOff) {
        reset(link);
        return;
      }
      links.add(link);
    }
    inThread(() -> copy(link, instance, toNode));
    inThread(() -> copy(link, toNode, instance));
  }

  private void copy(Link link, Socket from, Socket to) {
    try {
      InputStream input = from.getInputStream();
      OutputStream output = to.getOutputStream();
      byte[] some = new byte[CHUNK_BYTES];
      int count = input.read(some);
      while (count >= 0) {
        output.write(some, 0, from == link.node ? passing(link, count) : count);
        count = link.broken ? -1 : input.read(some);
      }
    } catch (IOException e) {
      // The link was reset or one side has closed. The other side is closed below.
    } finally {
      over(link);
    }
  }

  /** Returns how many of the node's bytes to forward. If a break is due, it follows those bytes. */
  private synchronized int passing(Link link, int count) {
    if (link.silent) {
      return 0;
    }
    if (breaksLeft == 0) {
      return count;
    }
    if (count < bytesToBreak) {
      bytesToBreak -= count;
      return count;
    }
    int last = bytesToBreak;
    breaksLeft--;
    breaksMade++;
    bytesToBreak = STEP_BYTES * (breaksMade + 1);
    link.broken = true;
    return last;
  }

  private synchronized void over(Link link) {
    links.remove(link);
    reset(link);
  }

  private static void reset(Link link) {
    for (Socket socket : List.of(link.instance, link.node)) {
      try {
        if (!socket.isClosed()) {
          socket.setSoLinger(true, 0);
          socket.close();
        }
      } catch (IOException e) {
        throw new UncheckedIOException("closing a socket on loopback failed", e);
      }
    }
  }

  private static void inThread(Runnable task) {
    Thread thread = new Thread(task, "relay");
    thread.setDaemon(true);
    thread.start();
  }
}
