package io.miso.node.mdns;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/**
 * A resolved DNS-SD instance, not yet validated.
 *
 * @param text the TXT record
 * @param addresses the addresses in its A and AAAA records
 * @param loopback whether it was seen on the loopback interface
 */
record Instance(Map<String, String> text, List<InetAddress> addresses, int port, boolean loopback) {
  Instance {
    text = Map.copyOf(text);
    addresses = List.copyOf(addresses);
  }
}
