package io.miso.node.endpoint.http;

import io.miso.node.MisoNode;
import io.miso.node.TestNodes;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A node and a plain HTTP client, which can send headers that the JDK's client restricts. Single quotes in bodies stand for double quotes. */
final class HttpNode implements AfterAllCallback, AutoCloseable {
  private static final int TIMEOUT_MS = 20_000;

  record Reply(int status, String headers, String body) {}

  private final MisoNode node;

  HttpNode(String settings) {
    node = MisoNode.start(
        TestNodes.settings("grpc.port = 0\ndiscovery.methods = [config]\n" + settings));
  }

  MisoNode node() {
    return node;
  }

  Reply get(String path, String... headers) {
    return send("GET", "/v1/" + path, "", headers);
  }

  Reply post(String path, String body, String... headers) {
    return send("POST", "/v1/" + path, body, headers);
  }

  Reply send(String method, String path, String body, String... headers) {
    try (Socket socket = open(method + " " + path + " HTTP/1.1", body, headers)) {
      InputStream in = new BufferedInputStream(socket.getInputStream());
      String head = "";
      while (!head.endsWith("\r\n\r\n")) {
        head += (char) in.readNBytes(1)[0];
      }
      int length = head.startsWith("HTTP/1.1 304")
          ? 0
          : Integer.parseInt(head.replaceAll("(?s).*Content-Length: (\\d+).*", "$1"));
      String text = new String(in.readNBytes(length), StandardCharsets.UTF_8);
      return new Reply(
          Integer.parseInt(head.substring(9, 12)), head, text.strip().replace('"', '\''));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Opens a watch with HTTP/1.0, whose response has no chunk headers. */
  Events watch(String path, String... headers) throws IOException {
    Socket socket = open("GET /v1/" + path + " HTTP/1.0", "", headers);
    return new Events(
        socket,
        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)));
  }

  record Events(Socket socket, BufferedReader lines) implements AutoCloseable {
    /** Returns the next event's name and data. */
    String next() throws IOException {
      String line = "";
      while (!line.startsWith("event: ")) {
        line = Objects.requireNonNull(lines.readLine(), "the stream has ended");
      }
      return line.substring(7) + lines.readLine().substring(5).replace('"', '\'');
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  private Socket open(String requestLine, String body, String... headers) throws IOException {
    byte[] bytes = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    StringBuilder head = new StringBuilder(requestLine + "\r\nConnection: close\r\n");
    if (Arrays.stream(headers).noneMatch(header -> header.startsWith("Host:"))) {
      head.append("Host: localhost\r\n");
    }
    Arrays.stream(headers).forEach(header -> head.append(header).append("\r\n"));
    head.append("Content-Length: ").append(bytes.length).append("\r\n\r\n");
    Socket socket = new Socket();
    socket.setReceiveBufferSize(16 << 10);
    socket.setSoTimeout(TIMEOUT_MS);
    socket.setTcpNoDelay(true);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port()));
    socket.getOutputStream().write(head.toString().getBytes(StandardCharsets.UTF_8));
    socket.getOutputStream().write(bytes);
    return socket;
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close();
  }

  @Override
  public void close() {
    node.close();
  }
}
