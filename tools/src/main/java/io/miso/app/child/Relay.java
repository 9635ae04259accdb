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

/** The way to a node of this machine, which breaks when it is told to. */
public final class Relay implements Closeable {
  private static final int CHUNK_BYTES = 4_096;

  /** The first of several connections to break does so after so many bytes of answers, each further one after as many more. */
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

  /** Begins to listen, on a free port. Its way leads to this port of this machine. */
  public Relay(int node) {
    this(InetAddress.getLoopbackAddress(), 0, node);
  }

  /** Begins to listen on an address of this machine. */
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
      throw new UncheckedIOException(e);
    }
  }

  public String host() {
    return listening.getInetAddress().getHostAddress();
  }

  public int port() {
    return listening.getLocalPort();
  }

  /** Breaks the connection with a reset, so that what is under way is lost. */
  public synchronized void cut() {
    links.forEach(Relay::reset);
    links.clear();
  }

  /** Cuts, and lets nobody through until {@link #open}. */
  public synchronized void closeOff() {
    closedOff = true;
    cut();
  }

  public void open() {
    closedOff = false;
  }

  /** From here on what the node says on this connection is lost. */
  public synchronized void silence() {
    links.forEach(link -> link.silent = true);
  }

  /** Breaks the connection that there is and the next ones, so many in all, in the middle of what the node answers. */
  public synchronized void breakSoon(int times) {
    breaksLeft = times;
    breaksMade = 0;
    bytesToBreak = STEP_BYTES;
  }

  /** How many of those broke. The others do not any more. */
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
        // Closed; or the node is away, and the instance was told so by the end of its connection.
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
      // Cut, or an end of the connection is gone: so is the other one, in a moment.
    } finally {
      over(link);
    }
  }

  /** How many of these bytes of the node arrive. Where its time has come, the connection breaks after them. */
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
