package io.miso.app.doctor;

import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** Checks whether the ports of a node started here are available. */
record PortCheck(NodeQuestion question, Duration limit) {
  private static final Finding.Check CHECK = new Finding.Check("ports");
  private static final int HTTP_OK = 200;

  /**
   * Tries to bind the gRPC port and the management port.
   *
   * @param host the configured host of both ports
   * @param port 0 is always free
   * @param hasResponded whether a node has already responded at the gRPC port. It is not asked
   *     again, because it would log a request without a token as a rejected client.
   */
  List<Finding> of(String host, int port, int managementPort, boolean hasResponded) {
    InetAddress address;
    try (ServerSocket probe = new ServerSocket()) {
      address = InetAddress.getByName(host);
      probe.bind(new InetSocketAddress(address, 0));
    } catch (IOException e) {
      return List.of(foreign("MISO_GRPC_HOST", host));
    }
    return List.of(
        of(address, port, "MISO_GRPC_PORT", occupant -> hasResponded || isNode(occupant)),
        of(address, managementPort, "MISO_MANAGEMENT_PORT", this::isManagement));
  }

  /**
   * Checks the peer port of a node with certificates.
   *
   * @param isRunning whether the node responded; it cannot have started without its peer port
   */
  static Finding ofPeerPort(String host, int port, boolean isRunning) {
    try (ServerSocket probe = new ServerSocket()) {
      InetAddress address = InetAddress.getByName(host);
      probe.bind(new InetSocketAddress(address, 0));
      return of(address, port, "MISO_PEER_PORT", any -> isRunning);
    } catch (IOException e) {
      return foreign("MISO_PEER_HOST", host);
    }
  }

  /**
   * Checks the direct port. Returns nothing if the port is 0, or if the host is not an address of
   * this machine, which the check of the gRPC port reports.
   *
   * @param isRunning whether the node responded, which then most likely has the port
   */
  static List<Finding> ofDirectPort(String host, int port, boolean isRunning) {
    if (port == 0) {
      return List.of();
    }
    try (ServerSocket probe = new ServerSocket()) {
      InetAddress address = InetAddress.getByName(host);
      probe.bind(new InetSocketAddress(address, 0));
      return List.of(of(address, port, "MISO_DIRECT_PORT", any -> isRunning));
    } catch (IOException e) {
      return List.of();
    }
  }

  static Finding foreign(String variable, String host) {
    return CHECK.fault(
        variable + " '" + host + "' is not an address of this machine",
        "use one of its addresses, 127.0.0.1 or 0.0.0.0");
  }

  private static Finding of(
      InetAddress host, int port, String variable, Predicate<Address> isOfNode) {
    if (port == 0) {
      return CHECK.ok(variable + " is 0, so the node picks a free port");
    }
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(host, port));
      return CHECK.ok("port " + port + " (" + variable + ") is free");
    } catch (IOException e) {
      InetAddress asked = host.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : host;
      if (isOfNode.test(new Address(asked.getHostAddress(), port))) {
        return CHECK.ok("port " + port + " (" + variable + ") is in use by a running node");
      }
      return CHECK.fault(
          "port " + port + " (" + variable + ") is in use by another program (" + e.getMessage()
              + ")",
          "find it with 'ss -ltnp' and stop it, or set " + variable + " to another port");
    }
  }

  private static boolean isUnhealthyNode(HttpURLConnection probe) throws IOException {
    byte[] expected = "Not Healthy".getBytes(StandardCharsets.US_ASCII);
    InputStream body = probe.getErrorStream();
    return body != null && Arrays.equals(body.readNBytes(expected.length), expected);
  }

  private boolean isNode(Address address) {
    NodeQuestion.Answer answer = question.askWithoutToken(address);
    return answer instanceof NodeQuestion.Answer.Told
        || answer instanceof NodeQuestion.Answer.Denied;
  }

  private boolean isManagement(Address address) {
    try {
      HttpURLConnection connection = (HttpURLConnection)
          URI.create("http://" + address + "/alive").toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout((int) limit.toMillis());
      connection.setReadTimeout((int) limit.toMillis());
      connection.setInstanceFollowRedirects(false);
      try {
        return connection.getResponseCode() == HTTP_OK || isUnhealthyNode(connection);
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return false;
    }
  }
}
