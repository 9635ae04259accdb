package io.miso.node.mdns;

import java.net.InetAddress;
import java.util.List;

/**
 * A peer that is currently visible by mDNS.
 *
 * @param nodeId 32 lower-case hex digits
 * @param addresses at least one address to dial, best first
 */
public record Found(String nodeId, List<InetAddress> addresses, int port) {
  public Found {
    addresses = List.copyOf(addresses);
  }
}
