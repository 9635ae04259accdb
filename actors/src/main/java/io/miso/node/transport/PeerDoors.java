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
 * How another node is reached where this one has certificates. What names a node may be older than its certificate, and lead to the port for functions: then the port for nodes of the same
 * machine is tried, which is the same on all machines unless somebody changed it. Thread-safe; blocks.
 */
final class PeerDoors {
  private static final int CONNECT_MS = 5_000;

  // Of HTTP/2 (RFC 9113): a client's preface with settings, none of them other than usual.
  private static final int FRAME_HEADER = 9;
  private static final int FRAME_TYPE = 3;
  private static final int SETTINGS = 4;
  private static final byte[] GREETING =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

  /** Where a node is dialled, and how. */
  record Door(Seed address, boolean isEncrypted) {}

  private final NodeTls tls;
  private final NodeSettings settings;

  PeerDoors(NodeTls tls, NodeSettings settings) {
    this.tls = tls;
    this.settings = settings;
  }

  /**
   * Finds the way to whoever is at an address, in an order in which nobody who speaks plainly is greeted in TLS, which fills logs there, unless nodes should be at
   * that port.
   *
   * @param own the address of this node, seen from there
   * @throws IOException where nobody answers, or not as a node of this cluster does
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

  /** Whether somebody answers HTTP/2 that is not encrypted: with settings, as its first frame has to be. */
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

  /** False where somebody answers in plain text. A certificate that is refused is an exception. */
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

  /** An alert, and a certificate that this node refuses, come from somebody who speaks TLS. */
  private static boolean isPlain(SSLException failure) {
    return failure.getCause() instanceof EOFException
        || Optional.ofNullable(failure.getMessage())
            .filter(message -> message.startsWith("Unsupported or unrecognized SSL message"))
            .isPresent();
  }
}
