package io.miso.node.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * An engine that copies bytes unchanged and encrypts nothing. It lets the plaintext port use {@link
 * GuardedEngine}. In place of ALPN, it selects HTTP/2 if the client starts with that preface. Other input
 * goes through an {@link Http1Tunnel}.
 */
final class PlaintextEngine extends ForwardingEngine {
  private static final ByteBuffer HTTP2 =
      ByteBuffer.wrap("PRI ".getBytes(StandardCharsets.US_ASCII));

  /** How gRPC clients ask for an upgrade. The request has no body, so Akka upgrades correctly. */
  private static final Pattern GRPC_UPGRADE =
      Pattern.compile("GET / .*\r\nupgrade: *h2c\r\n", Pattern.DOTALL | Pattern.CASE_INSENSITIVE);

  /** Answers the calls about TLS parameters and the session. It never starts a handshake. */
  private static final SSLEngine UNUSED = unusedEngine();

  private final ConnectionGuard.Connection connection;
  private BiFunction<SSLEngine, List<String>, String> selector = (engine, offered) -> "";
  private boolean isSelected;
  private boolean isClosed;
  private @Nullable Http1Tunnel tunnel;
  private long receivedBytes;

  PlaintextEngine(ConnectionGuard.Connection connection) {
    super(UNUSED);
    this.connection = connection;
  }

  private static SSLEngine unusedEngine() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[0], new TrustManager[0], null);
      return context.createSSLEngine();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support TLS", e);
    }
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length) {
    if (isSelected || isClosed) {
      return receive(source, targets[offset], HandshakeStatus.NOT_HANDSHAKING);
    }
    if (source.remaining() < HTTP2.limit()) {
      return new SSLEngineResult(Status.BUFFER_UNDERFLOW, HandshakeStatus.NEED_UNWRAP, 0, 0);
    }
    boolean isHttp2 = source.slice(source.position(), HTTP2.limit()).equals(HTTP2);
    var unused = selector.apply(this, List.of(isHttp2 ? "h2" : "http/1.1"));
    isSelected = true;
    if (!isHttp2
        && !GRPC_UPGRADE
            .matcher(StandardCharsets.ISO_8859_1.decode(source.slice()))
            .lookingAt()) {
      tunnel = connection.openTunnel();
      targets[offset].put(tunnel.envelopeHead());
    }
    return receive(source, targets[offset], HandshakeStatus.FINISHED);
  }

  private SSLEngineResult receive(ByteBuffer source, ByteBuffer target, HandshakeStatus handshake) {
    SSLEngineResult result = copy(source, target, handshake);
    receivedBytes += result.bytesConsumed();
    return result;
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target) {
    ByteBuffer source = sources[offset];
    if (tunnel == null || isClosed) {
      return copy(source, target, getHandshakeStatus());
    }
    // Discard the response to the envelope.
    connection.endOutput();
    int bytes = source.remaining();
    source.position(source.limit());
    return new SSLEngineResult(Status.OK, HandshakeStatus.NOT_HANDSHAKING, bytes, 0);
  }

  private SSLEngineResult copy(ByteBuffer source, ByteBuffer target, HandshakeStatus handshake) {
    if (isClosed) {
      return new SSLEngineResult(Status.CLOSED, HandshakeStatus.NOT_HANDSHAKING, 0, 0);
    }
    int bytes = source.remaining();
    if (bytes > target.remaining()) {
      return new SSLEngineResult(Status.BUFFER_OVERFLOW, handshake, 0, 0);
    }
    target.put(source);
    return new SSLEngineResult(Status.OK, handshake, bytes, bytes);
  }

  @Override
  public void setHandshakeApplicationProtocolSelector(
      BiFunction<SSLEngine, List<String>, String> selector) {
    this.selector = selector;
  }

  @Override
  public void beginHandshake() {}

  @Override
  public HandshakeStatus getHandshakeStatus() {
    return isSelected || isClosed ? HandshakeStatus.NOT_HANDSHAKING : HandshakeStatus.NEED_UNWRAP;
  }

  @Override
  public @Nullable Runnable getDelegatedTask() {
    return null;
  }

  @Override
  public void closeInbound() {
    if (tunnel == null) {
      isClosed = true;
    } else {
      tunnel.inputBytes().complete(receivedBytes);
    }
  }

  @Override
  public void closeOutbound() {
    isClosed = true;
  }

  @Override
  public boolean isInboundDone() {
    return isOutboundDone();
  }

  /** After the end of the input, Akka keeps the socket open until this is true. */
  @Override
  public boolean isOutboundDone() {
    return isClosed
        || (tunnel != null && tunnel.inputBytes().isDone() && connection.hasOutputEnded());
  }
}
