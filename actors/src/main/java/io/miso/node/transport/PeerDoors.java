package io.miso.node.transport;

import io.miso.node.security.NodeTls;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Security.OpenTo;
import io.miso.node.settings.NodeSettings.Seed;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Finds the port and protocol for dialling a peer if this node uses certificates. A peer's address
 * may predate its certificate and name its function port. The peer port on the same host is then
 * tried, which has the same number on all machines unless it was changed. Thread-safe; blocks.
 */
final class PeerDoors {
  private static final int CONNECT_MS = 5_000;

  // An HTTP/2 client preface (RFC 9113) with an empty SETTINGS frame.
  private static final int FRAME_HEADER = 9;
  private static final int FRAME_TYPE = 3;
  private static final int SETTINGS = 4;
  private static final byte[] GREETING =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

  /** The address to dial, and whether to use TLS. */
  record Door(Seed address, boolean isEncrypted) {}

  private final NodeTls tls;
  private final NodeSettings settings;

  PeerDoors(NodeTls tls, NodeSettings settings) {
    this.tls = tls;
    this.settings = settings;
  }

  /**
   * Probes an address. The order avoids TLS handshakes on plaintext ports, which would fill that
   * node's log, except on the port where peers are expected.
   *
   * @param own this node's address, as seen from the peer
   * @throws IOException if nothing responds, or the response is not from a node of this cluster
   */
  Door find(Seed address, Seed own) throws IOException {
    boolean isForNodes = address.port() == own.port();
    if (isForNodes && speaksTls(address)) {
      return new Door(address, true);
    }
    Seed beside = new Seed(address.host(), own.port());
    if (!isForNodes && !beside.equals(own) && isThere(beside)) {
      return new Door(beside, true);
    }
    if (!isForNodes && !speaksPlainly(address) && speaksTls(address)) {
      return new Door(address, true);
    }
    if (settings.security().isOpenTo(OpenTo.PEERS)) {
      return new Door(address, false);
    }
    throw new IOException(
        "the address does not accept TLS. Check that it names the peer port (MISO_PEER_PORT), "
            + "or set MISO_OPEN_TO=peers to connect to nodes without certificates");
  }

  /** Returns whether the address responds to plaintext HTTP/2 with the mandatory SETTINGS frame. */
  private static boolean speaksPlainly(Seed address) throws IOException {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MS);
      socket.setSoTimeout(CONNECT_MS);
      OutputStream out = socket.getOutputStream();
      out.write(GREETING);
      out.flush();
      byte[] answer = socket.getInputStream().readNBytes(FRAME_HEADER);
      return answer.length == FRAME_HEADER && answer[FRAME_TYPE] == SETTINGS;
    } catch (SocketException | SocketTimeoutException e) {
      return false;
    }
  }

  private boolean isThere(Seed address) {
    try {
      return speaksTls(address);
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns false if the address responds in plaintext. Throws if a certificate is rejected. */
  private boolean speaksTls(Seed address) throws IOException {
    try (Socket plain = new Socket(Proxy.NO_PROXY)) {
      plain.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MS);
      plain.setSoTimeout(CONNECT_MS);
      try (SSLSocket socket =
          (SSLSocket) tls.sockets().createSocket(plain, address.host(), address.port(), false)) {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return true;
      } catch (SSLException e) {
        if (isPlain(e)) {
          return false;
        }
        throw e;
      }
    }
  }

  /** A TLS alert or a rejected certificate shows that the other side does use TLS. */
  private static boolean isPlain(SSLException failure) {
    return failure.getCause() instanceof EOFException
        || Optional.ofNullable(failure.getMessage())
            .filter(message -> message.startsWith("Unsupported or unrecognized SSL message"))
            .isPresent();
  }
}
