package io.miso.node.security;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Leads connections on to another address, and keeps all that passes. */
final class Eavesdropper implements AutoCloseable {
  private final ServerSocket server;
  private final String to;
  private final ByteArrayOutputStream seen;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  private Eavesdropper(ServerSocket server, String to, ByteArrayOutputStream seen) {
    this.server = server;
    this.to = to;
    this.seen = seen;
  }

  /** Has the same port at both addresses. */
  static Eavesdropper start(String at, String to, int port, ByteArrayOutputStream seen)
      throws IOException {
    Eavesdropper started =
        new Eavesdropper(new ServerSocket(port, 50, InetAddress.getByName(at)), to, seen);
    thread(started::accept);
    return started;
  }

  /** Returns the number of connections that were relayed. */
  int connections() {
    return sockets.size() / 2;
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket from = server.accept();
        sockets.add(from);
        Socket on = new Socket(to, server.getLocalPort());
        sockets.add(on);
        thread(() -> pass(from, on));
        thread(() -> pass(on, from));
      } catch (IOException e) {
        // Nobody is there yet: whoever came sees the end of the connection.
        if (!sockets.isEmpty()) {
          closed(sockets.get(sockets.size() - 1));
        }
      }
    }
  }

  private void pass(Socket from, Socket to) {
    byte[] buffer = new byte[8192];
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        synchronized (seen) {
          seen.write(buffer, 0, read);
        }
        out.write(buffer, 0, read);
      }
    } catch (IOException e) {
      // One side is gone, and so is the other now.
    }
  }

  private static void closed(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // It is of no use any more.
    }
  }

  private static void thread(Runnable work) {
    Thread thread = new Thread(work, "eavesdropper");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    server.close();
    sockets.forEach(Eavesdropper::closed);
  }
}
