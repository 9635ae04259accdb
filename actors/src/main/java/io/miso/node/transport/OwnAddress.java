package io.miso.node.transport;

import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The address at which peers can dial this node: the one configured, else the bound one, else that of the interface that faces the peer. */
final class OwnAddress {
  private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);

  private OwnAddress() {}

  static String towards(Seed peer, NodeSettings settings) {
    if (!settings.advertisedHost().isEmpty()) {
      return settings.advertisedHost();
    }
    return isWildcard(settings.peerHost()) ? facing(peer) : settings.peerHost();
  }

  /** Like {@link #towards}, for a peer that has reached this node. Its own address may be unknown here, or have no route. */
  static String inAnswerTo(Seed peer, NodeSettings settings) {
    try {
      return towards(peer, settings);
    } catch (UncheckedIOException e) {
      LOG.debug("no interface faces {}; advertising another one", peer, e);
      return ofAnyInterface();
    }
  }

  /** Prefers IPv4, and leaves out the scope of an IPv6 address, which means nothing to a peer. */
  private static String ofAnyInterface() {
    List<InetAddress> addresses = new ArrayList<>();
    try {
      for (NetworkInterface each : NetworkInterface.networkInterfaces()
          .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
          .toList()) {
        if (each.isUp() && !each.isLoopback()) {
          each.inetAddresses().forEach(addresses::add);
        }
      }
    } catch (SocketException e) {
      LOG.warn("cannot list the network interfaces ({}); set MISO_NODE_IP", e.getMessage());
    }
    return addresses.stream()
        .filter(each -> !each.isLinkLocalAddress())
        .min(Comparator.comparingInt(each -> each.getAddress().length))
        .orElseGet(InetAddress::getLoopbackAddress)
        .getHostAddress()
        .replaceFirst("%.*", "");
  }

  /** Connecting a datagram socket sends nothing; it asks the routing table. */
  private static String facing(Seed peer) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(InetAddress.getByName(peer.host()), peer.port()));
      return socket.getLocalAddress().getHostAddress();
    } catch (IOException e) {
      throw new UncheckedIOException("no route to " + peer, e);
    }
  }

  private static boolean isWildcard(String host) {
    try {
      return InetAddress.getByName(host).isAnyLocalAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
