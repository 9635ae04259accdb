package io.miso.app.redisclient;

import io.miso.app.terminal.UserFailure;
import io.miso.redis.resp.Reply;
import io.miso.surroundings.Address;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.DefaultJedisSocketFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** A Jedis connection that pipelines commands and returns errors as replies. If it fails after it was opened, methods throw an {@link UncheckedIOException} that names the server. */
public final class RedisConnection implements Closeable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

  private final RedisUrl url;
  private final SocketAddress remoteAddress;
  private final Connection jedis;

  private RedisConnection(RedisUrl url, Socket socket) {
    this.url = url;
    this.remoteAddress = socket.getRemoteSocketAddress();
    // With a new socket, Jedis would continue without the login and in database 0.
    this.jedis = new Connection(() -> socket);
    jedis.connect();
  }

  /**
   * Connects without logging in. With TLS, the certificate must be valid for the URL's host.
   *
   * @param advice what to do if the server is unreachable
   * @throws UserFailure if connecting fails
   */
  public static RedisConnection open(RedisUrl url, TlsFiles tls, String advice) {
    try {
      RedisConnection connection = connect(url, url.isTls() ? tls.read() : null, CONNECT_TIMEOUT);
      connection.jedis.setSoTimeout((int) READ_TIMEOUT.toMillis());
      return connection;
    } catch (SSLException e) {
      throw new UserFailure(
          "TLS with " + url + " failed: " + e.getMessage()
              + ". Check the host name. Pass a private certificate authority with --cacert, and a source's client certificate with --cert and --key",
          e);
    } catch (IOException e) {
      String reason = e instanceof UnknownHostException ? "unknown host" : e.getMessage();
      throw new UserFailure("cannot connect to " + url + " (" + reason + "). " + advice, e);
    }
  }

  /** Connects without TLS or a login. The timeout applies to connecting, and to each read. */
  public static RedisConnection open(Address address, Duration timeout) throws IOException {
    return connect(RedisUrl.of(address), null, timeout);
  }

  private static RedisConnection connect(RedisUrl url, @Nullable SslOptions tls, Duration timeout)
      throws IOException {
    DefaultJedisSocketFactory sockets = new DefaultJedisSocketFactory(
        new HostAndPort(url.address().host(), url.address().port()),
        DefaultJedisClientConfig.builder()
            .timeoutMillis((int) timeout.toMillis())
            .sslOptions(tls)
            .build());
    try {
      return start(url, sockets.createSocket());
    } catch (JedisConnectionException e) {
      throw cause(e);
    }
  }

  private static RedisConnection start(RedisUrl url, Socket socket) throws IOException {
    try {
      // Jedis would close with a reset, which servers log as an error.
      socket.setSoLinger(false, 0);
      if (socket instanceof SSLSocket secure) {
        secure.startHandshake();
      }
      return new RedisConnection(url, socket);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * Logs in, if the URL has a user or a password.
   *
   * @param advice what to do if the server refuses
   * @throws UserFailure if the server does not accept commands afterwards
   */
  public void logIn(String advice) {
    logIn(url.user(), url.password(), advice);
  }

  /** Like {@link #logIn(String)}, with another login than that of the URL. */
  public void logIn(String user, String password, String advice) {
    Reply login = Reply.OK;
    if (!user.isEmpty()) {
      login = greet(Request.of("AUTH", user, password));
    } else if (!password.isEmpty()) {
      login = greet(Request.of("AUTH", password));
    }
    Reply reply = login instanceof Reply.Failure ? login : greet(Request.of("PING"));
    if (reply instanceof Reply.Failure failure && !failure.text().startsWith("NOPERM")) {
      if (failure.text().matches("(LOADING|MASTERDOWN|BUSY) .*")) {
        throw new UserFailure(
            url + " cannot serve its data now (" + failure.text() + "). Try again later");
      }
      // The error for an unknown command quotes its arguments.
      String reason = failure.text().startsWith("ERR unknown command")
          ? "it does not know the command"
          : failure.text();
      throw new UserFailure(url + " refused the login (" + reason + "). " + advice);
    }
  }

  /** Like {@link #call}, for a request that may be the first. With TLS 1.3, only its reply shows that the server rejects the client. */
  private Reply greet(Request request) {
    try {
      return call(request);
    } catch (UncheckedIOException e) {
      throw new UserFailure(
          e.getMessage() + ". Check that this is a Redis port, and whether it needs "
              + (url.isTls() ? "a client certificate (--cert and --key)" : "rediss://"),
          e);
    }
  }

  /** Queues a request. The next {@link #receive} sends it. */
  public void send(Request request) {
    List<byte[]> words = request.words();
    try {
      jedis.sendCommand(() -> words.get(0), words.subList(1, words.size()).toArray(byte[][]::new));
    } catch (JedisConnectionException e) {
      throw lost(e);
    }
  }

  /** Sends the queued requests without waiting for a reply. */
  public void flush() {
    try {
      jedis.getMany(0);
    } catch (JedisConnectionException e) {
      throw lost(e);
    }
  }

  /** Returns the reply to the oldest unanswered request. */
  public Reply receive() {
    try {
      return Replies.of(jedis.getMany(1).get(0));
    } catch (RuntimeException e) {
      // Jedis does not validate lengths, so another protocol can cause any exception.
      throw lost(e);
    } catch (OutOfMemoryError e) {
      throw new UserFailure(
          "a reply of " + url
              + " does not fit into memory. Give the command more, as with MISO_JAVA_OPTS=-Xmx2g",
          e);
    }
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

  /** Returns the server's {@code mode} or {@code role} from {@code HELLO}, which every user may send; empty before Redis 6 or a required login. */
  public String hello(String field) {
    return greet(Request.of("HELLO", 2)) instanceof Reply.Array fields
            && Replies.fields(fields).get(field) instanceof Reply.Bulk value
        ? Replies.text(value)
        : "";
  }

  public RedisUrl url() {
    return url;
  }

  public SocketAddress remoteAddress() {
    return remoteAddress;
  }

  private UncheckedIOException lost(RuntimeException e) {
    IOException cause = cause(e);
    return new UncheckedIOException(
        "the connection to " + url + " failed: " + cause.getMessage(), cause);
  }

  /** Jedis attaches the failures to connect as suppressed exceptions. */
  private static IOException cause(RuntimeException e) {
    Throwable cause = e.getSuppressed().length > 0 ? e.getSuppressed()[0] : e.getCause();
    return cause instanceof IOException failure ? failure : new IOException(e.getMessage(), e);
  }

  @Override
  public void close() throws IOException {
    jedis.forceDisconnect();
  }
}
