package io.miso.sdk.remote;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.Set;

/** Passes bytes on between connections to its port and another port of this machine, until a test cuts the connections. */
public final class Relay implements Closeable {

  /** So little that most cuts are inside of a frame. */
  private static final int CHUNK_BYTES = 24;

  private final ServerSocket listening = new ServerSocket();
  private final Set<Socket> open = new HashSet<>();
  private final int target;
  private boolean passes = true;

  public Relay(int target) throws IOException {
    this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), target);
  }

  Relay(InetSocketAddress address, int target) throws IOException {
    listening.bind(address);
    this.target = target;
    inThread(this::accept);
  }

  public int port() {
    return listening.getLocalPort();
  }

  /**
   * Ends every connection at both ends.
   *
   * @param reset what was not read yet is lost (RST); else it arrives before the end (FIN)
   * @return whether there was any
   */
  public synchronized boolean cut(boolean reset) {
    boolean any = !open.isEmpty();
    open.forEach(socket -> end(socket, reset));
    open.clear();
    return any;
  }

  /** Cuts, and lets nothing through until {@link #pass}. */
  public synchronized void block() {
    passes = false;
    cut(true);
  }

  public synchronized void pass() {
    passes = true;
  }

  @Override
  public void close() throws IOException {
    listening.close();
    block();
  }

  private void accept() {
    while (!listening.isClosed()) {
      try {
        relay(listening.accept());
      } catch (IOException e) {
        // Closed, or nobody listens at the target: its connection was ended.
      }
    }
  }

  /** Connects an accepted socket to the target. */
  void relay(Socket from) throws IOException {
    Socket to = new Socket();
    synchronized (this) {
      open.add(from);
      open.add(to);
      if (!passes) {
        cut(true);
        return;
      }
    }
    try {
      to.connect(listeningAt());
      from.setTcpNoDelay(true);
      to.setTcpNoDelay(true);
    } catch (IOException e) {
      over(from, to);
      throw e;
    }
    inThread(() -> copy(from, to));
    inThread(() -> copy(to, from));
  }

  private SocketAddress listeningAt() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), target);
  }

  private void copy(Socket from, Socket to) {
    try {
      byte[] some = new byte[CHUNK_BYTES];
      for (int count = 0; count >= 0; count = from.getInputStream().read(some)) {
        to.getOutputStream().write(some, 0, count);
      }
    } catch (IOException e) {
      // Cut.
    } finally {
      over(from, to);
    }
  }

  private synchronized void over(Socket from, Socket to) {
    open.remove(from);
    open.remove(to);
    end(from, false);
    end(to, false);
  }

  private static void end(Socket socket, boolean reset) {
    try {
      if (reset && !socket.isClosed()) {
        socket.setSoLinger(true, 0);
      }
      socket.close();
    } catch (IOException e) {
      throw new AssertionError("closing a loopback socket failed", e);
    }
  }

  private static void inThread(Runnable task) {
    Thread thread = new Thread(task, "relay");
    thread.setDaemon(true);
    thread.start();
  }
}
