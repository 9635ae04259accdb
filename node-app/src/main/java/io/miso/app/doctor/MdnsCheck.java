package io.miso.app.doctor;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;

/** Checks whether mDNS discovery can work here. It sends no packets. */
record MdnsCheck(LocalNetwork network) {
  static final int PORT = 5353;

  private static final Finding.Check CHECK = new Finding.Check("mdns");
  private static final String OTHERWISE = "list a peer in MISO_SEEDS";

  /**
   * Checks the interfaces and the port.
   *
   * @param port {@link #PORT}, except in tests
   */
  Finding of(int port) {
    if (network.interfaces().stream().noneMatch(LocalNetwork.Interface::hasMulticast)) {
      return CHECK.warning(
          "no active network interface supports multicast, so mDNS finds no peers", OTHERWISE);
    }
    try (DatagramSocket socket = new DatagramSocket(null)) {
      socket.setReuseAddress(true); // all programs that speak mDNS share the port
      socket.bind(new InetSocketAddress(port));
    } catch (IOException e) {
      return CHECK.warning(
          "another program uses UDP port " + port + " exclusively (" + e.getMessage()
              + "), so mDNS finds no peers",
          "find it with 'ss -lunp', or " + OTHERWISE);
    }
    return CHECK.ok("a network interface supports multicast, and port " + port + " can be shared");
  }
}
