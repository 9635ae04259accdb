package io.miso.app.connection;

import io.miso.surroundings.Address;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Sends single inline commands to a Redis port, as one would with telnet. It reads only short replies that are no arrays. */
public record InlineRedisClient(Address address, Duration timeout) {
  private static final int MAX_LINE_BYTES = 1024;

  /** Sends a command on a new connection, and returns the text of a string, an integer or an error. A null reply is the empty string. */
  public String call(String command) throws IOException {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(
          new InetSocketAddress(address.host(), address.port()), (int) timeout.toMillis());
      socket.setSoTimeout((int) timeout.toMillis());
      socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
      InputStream in = new BufferedInputStream(socket.getInputStream());
      String line = line(in);
      if (line.matches("\\$[0-9]{1,5}")) {
        return new String(
            in.readNBytes(Integer.parseInt(line.substring(1))), StandardCharsets.UTF_8);
      }
      if (line.matches("[-+:].*")) {
        return line.substring(1);
      }
      if (line.equals("$-1")) {
        return "";
      }
      throw new ProtocolException("the reply is not in the Redis protocol");
    }
  }

  private static String line(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the connection was closed");
      }
      if (line.length() == MAX_LINE_BYTES) {
        throw new ProtocolException("the reply is not in the Redis protocol");
      }
      line.append((char) next);
    }
    return line.toString().stripTrailing();
  }
}
