package io.miso.node.transport;

import akka.stream.StreamTcpException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Shows the plaintext of a connection to a {@link TrafficMeter}, and aborts the connection
 * before Akka HTTP parses bytes that exceed a limit.
 *
 * <p>An {@link SSLEngine} is the only public extension point between a socket and the HTTP/2 parser
 * of Akka HTTP 10.5.3. Akka passes one buffer at a time, and calls an engine from one actor.
 */
final class GuardedEngine extends ForwardingEngine {
  /**
   * An unauthenticated client that has used this much is asked to reconnect, which resets its
   * estimate. That way a long-lived health checker never fills the budget or loses a call.
   */
  private static final long RECONNECT_AT_BYTES = 512 << 10;

  private final TrafficMeter meter;
  private final ConnectionGuard.Connection connection;
  private boolean wasAskedToReconnect;

  GuardedEngine(SSLEngine engine, TrafficMeter meter, ConnectionGuard.Connection connection) {
    super(engine);
    this.meter = meter;
    this.connection = connection;
  }

  @Override
  public synchronized SSLEngineResult unwrap(
      ByteBuffer source, ByteBuffer[] targets, int offset, int length) throws SSLException {
    ByteBuffer plaintext = targets[offset];
    int start = plaintext.position();
    SSLEngineResult result = super.unwrap(source, targets, offset, 1);
    noteHandshake(result);
    if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
      connection.release();
    }
    meter.received(plaintext, start, plaintext.position());
    enforce();
    if (connection.isClosed()) {
      throw new StreamTcpException("the connection exceeded a limit");
    }
    return result;
  }

  /** Akka HTTP logs a stack trace for a truncated frame, but nothing for a failed connection. */
  @Override
  public void closeInbound() throws SSLException {
    connection.release();
    if (meter.isInsideReceivedFrame()) {
      throw new StreamTcpException("the connection closed in the middle of a frame");
    }
    super.closeInbound();
  }

  @Override
  public void closeOutbound() {
    super.closeOutbound();
    if (isInboundDone()) {
      connection.release();
    }
  }

  @Override
  public synchronized SSLEngineResult wrap(
      ByteBuffer[] sources, int offset, int length, ByteBuffer target) throws SSLException {
    ByteBuffer plaintext = sources[offset];
    int start = plaintext.position();
    SSLEngineResult result = super.wrap(sources, offset, 1, target);
    noteHandshake(result);
    meter.sent(plaintext, start, plaintext.position());
    enforce();
    return result.bytesConsumed() > 0 && shouldReconnect()
        ? askToReconnect(result, target)
        : result;
  }

  /** Accounts for a response that another thread has written directly to the socket. */
  synchronized void respondedDirectly() {
    meter.responded();
    enforce();
  }

  /** The peer port requires a client certificate, so a finished handshake authenticates. */
  private void noteHandshake(SSLEngineResult result) {
    if (result.getHandshakeStatus() == HandshakeStatus.FINISHED && getNeedClientAuth()) {
      connection.authenticate();
    }
  }

  private void enforce() {
    TrafficMeter.@Nullable Violation violation = meter.violation();
    if (violation != null) {
      connection.reject(violation);
    } else {
      connection.report(meter.heapIfUnauthenticated(), meter.heapIfAuthenticated());
    }
  }

  private boolean shouldReconnect() {
    return !connection.isAuthenticated()
        && !wasAskedToReconnect
        && meter.heapIfUnauthenticated() > RECONNECT_AT_BYTES
        && meter.isBetweenSentFrames();
  }

  /** Appends a graceful GOAWAY, which lets the calls in flight finish. */
  private SSLEngineResult askToReconnect(SSLEngineResult before, ByteBuffer target)
      throws SSLException {
    ByteBuffer frame = Http2Frames.goAway(Integer.MAX_VALUE, Http2Frames.NO_ERROR, "");
    int added = super.wrap(new ByteBuffer[] {frame}, 0, 1, target).bytesProduced();
    wasAskedToReconnect = added > 0;
    return new SSLEngineResult(
        before.getStatus(),
        before.getHandshakeStatus(),
        before.bytesConsumed(),
        before.bytesProduced() + added);
  }
}
