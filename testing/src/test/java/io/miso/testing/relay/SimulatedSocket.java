package io.miso.testing.relay;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.miso.redis.net.Connection;
import io.miso.redis.net.Endpoint;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A client's connection to a {@link SimulatedPort}, which carries lines of text. */
final class SimulatedSocket implements Endpoint {
  private static final String CRLF = "\r\n";

  private final SimulatedPort port;
  private final StringBuilder requests = new StringBuilder();
  private final StringBuilder replies = new StringBuilder();
  private @Nullable Connection connection;
  private boolean isClosed;
  private boolean hasHungUp;
  private boolean isFull;

  SimulatedSocket(SimulatedPort port) {
    this.port = port;
  }

  void send(String inlineCommand) {
    requests.append(inlineCommand).append(CRLF);
    watch(true, false);
  }

  /** Removes the complete lines of the replies, and returns them without the headers of arrays and bulk strings. */
  List<String> takeReplies() {
    String complete = replies.substring(0, replies.lastIndexOf("\n") + 1);
    replies.delete(0, complete.length());
    return complete.lines().filter(line -> !line.matches("[*$][0-9]+")).toList();
  }

  /** Closes the client's end. The node notices that only when it reads, as after a freeze. */
  void hangUp() {
    hasHungUp = true;
  }

  /** A full socket takes no replies. */
  void setFull(boolean full) {
    isFull = full;
    port.execute(() -> Objects.requireNonNull(connection).ready(false));
  }

  boolean isClosed() {
    return isClosed || port.isDead();
  }

  @Override
  public void attach(Connection owner) {
    connection = owner;
  }

  @Override
  public String remoteAddress() {
    return "127.0.0.1:2";
  }

  @Override
  public String localAddress() {
    return "127.0.0.1:1";
  }

  @Override
  public void watch(boolean reads, boolean writes) {
    if (reads && !requests.isEmpty()) {
      port.execute(() -> Objects.requireNonNull(connection).ready(true));
    }
  }

  @Override
  public boolean read(ByteBuffer target) {
    int count = Math.min(target.remaining(), requests.length());
    target.put(US_ASCII.encode(requests.substring(0, count)));
    requests.delete(0, count);
    return count > 0 || !hasHungUp;
  }

  @Override
  public void write(ByteBuffer source) {
    if (!isFull) {
      replies.append(US_ASCII.decode(source));
    }
  }

  @Override
  public void shutdownOutput() {
    isClosed = true;
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
