package io.miso.node.mdns;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The data that a node announces by mDNS, and the interfaces that it uses.
 *
 * @param serviceName {@code X.local} for the DNS-SD type {@code _X._tcp.local}
 * @param nodeId 32 lower-case hex digits
 * @param nodeName a label for people who browse the network with other tools; truncated if it is
 *     long
 * @param cluster at most 200 bytes of UTF-8; nodes of other clusters are ignored
 * @param protocolVersion informational; the handshake decides on compatibility
 * @param bind the address that the gRPC server is bound to, which selects the interfaces
 * @param port the server's port, 1 to 65535
 * @param advertised at most four addresses for peers to dial; empty to use the interfaces'
 *     addresses
 * @param resolveTimeout how long the first poll waits for responses
 */
public record MdnsSettings(
    String serviceName,
    String nodeId,
    String nodeName,
    String cluster,
    int protocolVersion,
    InetAddress bind,
    int port,
    List<InetAddress> advertised,
    Duration resolveTimeout) {

  private static final Pattern NODE_ID = Pattern.compile("[0-9a-f]{32}");
  private static final int CLUSTER_BYTES = 200;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value cannot be announced
   */
  public MdnsSettings {
    ServiceType.of(serviceName);
    require(isNodeId(nodeId), "node id '" + nodeId + "' is not 32 lower-case hex digits");
    require(
        cluster.getBytes(StandardCharsets.UTF_8).length <= CLUSTER_BYTES,
        "cluster name (MISO_CLUSTER_NAME) is longer than " + CLUSTER_BYTES
            + " bytes, the maximum for mDNS");
    require(port >= 1 && port <= 65535, "port must be from 1 to 65535, not " + port);
    advertised = List.copyOf(advertised);
  }

  static boolean isNodeId(String text) {
    return NODE_ID.matcher(text).matches();
  }

  ServiceType type() {
    return ServiceType.of(serviceName);
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }
}
