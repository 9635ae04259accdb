package io.miso.bench.comparison;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Finds ports for servers that must be given one before they start. */
public final class Ports {
  private static final int FIRST = 10_000;

  /** The start of Linux's ephemeral ports. While a server restarts, any socket that asks for port 0 could get one of those. */
  private static final int END = 32_768;

  /** The start is random, so that concurrent experiments rarely meet. */
  private static int next = ThreadLocalRandom.current().nextInt(FIRST, END);

  private Ports() {}

  /** Returns a loopback port that is unused at this moment. Successive calls return different ports. */
  public static synchronized int free() throws IOException {
    IOException failure = new IOException("no port from " + FIRST + " to " + END + " is free");
    for (int tried = FIRST; tried < END; tried++) {
      int port = next;
      next = port + 1 == END ? FIRST : port + 1;
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException inUse) {
        failure.addSuppressed(inUse);
      }
    }
    throw failure;
  }
}
