package io.miso.app.doctor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.app.doctor.NodeQuestion.Answer;
import io.miso.node.security.NodeTls;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.Socket;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * Contacts seeds and peers as a node with certificates does: over TLS, at the peer port. It sends
 * one HTTP request, whose response carries the peer's clock and cluster name. It sends no token.
 *
 * @param tls empty if this user cannot read the node's files; then only the port is checked
 * @param peerPort the peer port of the examined node, which its peers usually use too
 * @param isOwn recognizes the examined node's own peer address
 * @param isOpenToPeers whether the examined node also connects to peers without certificates
 */
record PeerQuestion(
    NodeQuestion plain,
    Optional<NodeTls> tls,
    int peerPort,
    Predicate<Address> isOwn,
    boolean isOpenToPeers) {
  private static final int MAX_RESPONSE_BYTES = 8 << 10;

  /** A seed may name the port for functions, so the peer port of its host is tried too. */
  Answer ask(Address address) {
    if (address.port() == peerPort) {
      return overTls(address);
    }
    Address beside = new Address(address.host(), peerPort);
    Optional<Answer> there = isOwn.test(beside) ? Optional.empty() : Optional.of(overTls(beside));
    if (there.isPresent() && there.get().isReachable()) {
      return there.get();
    }
    Answer answer = plain.askWithoutToken(address);
    if (answer instanceof Answer.Other) {
      return overTls(address);
    }
    if (answer instanceof Answer.Denied) {
      return there
          .filter(Answer.Other.class::isInstance)
          .orElse(new Answer.Other("this is its port for functions; name its peer port"));
    }
    return answer instanceof Answer.Told && !isOpenToPeers
        ? new Answer.Other("it has no certificate, and MISO_OPEN_TO does not include peers")
        : answer;
  }

  /** A node dials an uplink at exactly this address, and always with TLS. */
  Answer askUplink(Address address) {
    Answer answer = overTls(address);
    return answer instanceof Answer.Other && plain.askWithoutToken(address) instanceof Answer.Denied
        ? new Answer.Other("this is its port for functions; name its peer port")
        : answer;
  }

  private Answer overTls(Address address) {
    try (Socket socket = plain.connect(address)) {
      return tls.isEmpty() ? new Answer.Listening() : exchange(tls.get(), socket, address);
    } catch (UnknownHostException e) {
      return new Answer.Unknown();
    } catch (IOException e) {
      return new Answer.Silent(String.valueOf(e.getMessage()));
    }
  }

  private Answer exchange(NodeTls node, Socket socket, Address address) {
    try (Socket secure =
        node.sockets().createSocket(socket, address.host(), address.port(), true)) {
      secure.setSoTimeout((int) plain.limit().toMillis());
      secure
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: miso\r\nConnection: close\r\n\r\n".getBytes(ISO_8859_1));
      String head = head(secure);
      return head.startsWith("HTTP/1.1 ")
          ? new Answer.Peer(
              header(head, NodeTls.CLUSTER_HEADER).map(name -> URLDecoder.decode(name, UTF_8)),
              header(head, "date").flatMap(plain::ahead))
          : new Answer.Other("it closed the TLS connection; check that it trusts this node's CA");
    } catch (SSLException e) {
      return new Answer.Other("TLS failed: " + e.getMessage());
    } catch (IOException | IllegalArgumentException e) {
      return new Answer.Other("no valid response over TLS: " + e.getMessage());
    }
  }

  private static String head(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.length() < MAX_RESPONSE_BYTES && head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = socket.getInputStream().read();
      if (next < 0) {
        break;
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private static Optional<String> header(String head, String name) {
    Matcher line = Pattern.compile("(?im)^" + name + ": *(.*)$").matcher(head);
    return line.find() ? Optional.of(line.group(1)) : Optional.empty();
  }
}
