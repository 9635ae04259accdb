package io.miso.bench.comparison;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Finds ports for servers that must be given one before they start. */
public final class Ports {
  private static final Set<Integer> RETURNED = ConcurrentHashMap.newKeySet();

  private Ports() {}

  /** Returns a loopback port that is unused at this moment, and that no earlier call has returned. */
  public static int free() throws IOException {
    while (true) {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        if (RETURNED.add(socket.getLocalPort())) {
          return socket.getLocalPort();
        }
      }
    }
  }
}
