package io.miso.redis.net;

import io.miso.redis.resp.ByteQueue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/** A socket with TLS 1.2 or 1.3. */
final class TlsTransport implements Transport {

  private static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};

  /** The estimated heap usage of an engine. */
  private static final int ENGINE_BYTES = 8 * 1024;

  private final SocketChannel channel;
  private final SSLEngine engine;
  private final ByteBuffer scratch;
  private final ByteQueue received = new ByteQueue();
  private final ByteQueue unsent = new ByteQueue();

  /**
   * Starts the server's side of a connection.
   *
   * @param scratch space for one record, which all connections share
   */
  TlsTransport(SocketChannel channel, SSLContext context, ByteBuffer scratch) {
    this.channel = channel;
    this.scratch = scratch;
    this.engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(VERSIONS);
  }

  /** Reads so little at once that all complete records fit into the target. */
  @Override
  public boolean read(ByteBuffer target) throws IOException {
    boolean isOpen = channel.read(scratch.clear().limit(Connections.READ_BYTES / 4)) >= 0;
    received.add(scratch.flip());
    while (!received.isEmpty()) {
      SSLEngineResult result = engine.unwrap(received.head(received.size()), target);
      received.removeFirst(result.bytesConsumed());
      if (result.getStatus() == Status.BUFFER_UNDERFLOW) {
        break;
      }
      if (result.getStatus() == Status.CLOSED) {
        return false;
      }
      if (!continueHandshake() && result.bytesConsumed() == 0) {
        throw new SSLException("cannot decrypt a record: " + result.getStatus());
      }
    }
    return isOpen;
  }

  /** Does the steps that need no input. Returns false if there were none. */
  private boolean continueHandshake() throws SSLException {
    for (boolean hasProgressed = false; ; hasProgressed = true) {
      HandshakeStatus status = engine.getHandshakeStatus();
      if (status == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      } else if (status != HandshakeStatus.NEED_WRAP || !encrypt(ByteBuffer.allocate(0))) {
        return hasProgressed;
      }
    }
  }

  @Override
  public void write(ByteBuffer source) throws IOException {
    flush();
    while (unsent.isEmpty() && source.hasRemaining()) {
      if (!encrypt(source)) {
        throw new SSLException(
            "cannot send data during a handshake or after the end of the session");
      }
      flush();
    }
  }

  /** Queues one record. Returns false if the engine has produced none. */
  private boolean encrypt(ByteBuffer source) throws SSLException {
    boolean hasRecord = engine.wrap(source, scratch.clear()).bytesProduced() > 0;
    unsent.add(scratch.flip());
    return hasRecord;
  }

  private void flush() throws IOException {
    if (!unsent.isEmpty()) {
      unsent.removeFirst(
          channel.write(unsent.head(Math.min(unsent.size(), Connections.READ_BYTES))));
    }
  }

  @Override
  public boolean hasUnsentBytes() {
    return !unsent.isEmpty();
  }

  @Override
  public int bufferedBytes() {
    return ENGINE_BYTES + received.capacity() + unsent.capacity();
  }

  @Override
  public void shutdown() throws IOException {
    engine.closeOutbound();
    continueHandshake();
    flush();
  }
}
