package io.miso.app.redisclient;

import io.miso.app.terminal.UserFailure;
import io.miso.redis.resp.Reply;
import io.miso.surroundings.Address;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** A blocking RESP2 connection with pipelining. If it fails after it was opened, methods throw an {@link UncheckedIOException} that names the server. */
public final class RedisConnection implements Closeable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);
  private static final int BUFFER_BYTES = 64 * 1024;

  /** The size limit of a reply that has no values. */
  private static final long MAX_REPLY_BYTES = 8 << 20;

  private final RedisUrl url;
  private final Socket socket;
  private final OutputStream out;
  private final ReplyReader in;

  private RedisConnection(RedisUrl url, Socket socket) throws IOException {
    this.url = url;
    this.socket = socket;
    this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    this.in = new ReplyReader(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
  }

  /** Connects without logging in. With TLS, the certificate must be valid for the URL's host. */
  public static RedisConnection open(RedisUrl url, Supplier<SSLSocketFactory> tls)
      throws IOException {
    return open(url, url.isTls() ? tls.get() : null, CONNECT_TIMEOUT, READ_TIMEOUT);
  }

  /** Connects without TLS or a login. The timeout applies to connecting, and to each read. */
  public static RedisConnection open(Address address, Duration timeout) throws IOException {
    return open(RedisUrl.of(address), null, timeout, timeout);
  }

  private static RedisConnection open(
      RedisUrl url, @Nullable SSLSocketFactory tls, Duration connectTimeout, Duration readTimeout)
      throws IOException {
    Socket plain = new Socket(Proxy.NO_PROXY);
    try {
      plain.connect(new InetSocketAddress(url.address().host(), url.address().port()), (int)
          connectTimeout.toMillis());
      plain.setTcpNoDelay(true);
      plain.setSoTimeout((int) connectTimeout.toMillis());
      Socket socket = tls == null ? plain : secure(plain, url, tls);
      socket.setSoTimeout((int) readTimeout.toMillis());
      return new RedisConnection(url, socket);
    } catch (IOException | RuntimeException e) {
      plain.close();
      throw e;
    }
  }

  private static Socket secure(Socket plain, RedisUrl url, SSLSocketFactory tls)
      throws IOException {
    SSLSocket socket =
        (SSLSocket) tls.createSocket(plain, url.address().host(), url.address().port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  /**
   * Logs in, if the URL has a user or a password.
   *
   * @param advice what to do if the server refuses
   * @throws UserFailure if the server does not accept commands afterwards
   */
  public void logIn(String advice) {
    try {
      authenticate(advice);
    } catch (UncheckedIOException e) {
      throw new UserFailure(
          e.getMessage() + ". Check that this is a Redis port, and whether it needs rediss://", e);
    }
  }

  private void authenticate(String advice) {
    Reply login = Reply.OK;
    if (!url.user().isEmpty()) {
      login = call(Request.of("AUTH", url.user(), url.password()));
    } else if (!url.password().isEmpty()) {
      login = call(Request.of("AUTH", url.password()));
    }
    Reply reply = login instanceof Reply.Failure ? login : call(Request.of("PING"));
    if (reply instanceof Reply.Failure failure && !failure.text().startsWith("NOPERM")) {
      // The error for an unknown command quotes its arguments.
      String reason = failure.text().startsWith("ERR unknown command")
          ? "it does not know the command"
          : failure.text();
      throw new UserFailure(url + " refused the login (" + reason + "). " + advice);
    }
  }

  /** Queues a request. The next {@link #receive} sends it. */
  public void send(Request request) {
    try {
      request.writeTo(out);
    } catch (IOException e) {
      throw lost(e);
    }
  }

  /** Returns the reply to the oldest unanswered request; see {@link ReplyReader#read}. */
  public Reply receive(long maxBytes) {
    try {
      out.flush();
      return in.read(maxBytes);
    } catch (IOException e) {
      throw lost(e);
    }
  }

  public Reply receive() {
    return receive(MAX_REPLY_BYTES);
  }

  /** Sends a request and returns its reply. No other request may be unanswered. */
  public Reply call(Request request) {
    send(request);
    return receive();
  }

  /** Returns the fields of {@code INFO}; none if the server refuses that command. */
  public Map<String, String> info() {
    Map<String, String> fields = new HashMap<>();
    if (call(Request.of("INFO")) instanceof Reply.Bulk text) {
      Replies.text(text)
          .lines()
          .map(line -> line.split(":", 2))
          .filter(field -> field.length == 2)
          .forEach(field -> fields.put(field[0], field[1]));
    }
    return fields;
  }

  public RedisUrl url() {
    return url;
  }

  public SocketAddress remoteAddress() {
    return socket.getRemoteSocketAddress();
  }

  private UncheckedIOException lost(IOException e) {
    return new UncheckedIOException("the connection to " + url + " failed: " + e.getMessage(), e);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
