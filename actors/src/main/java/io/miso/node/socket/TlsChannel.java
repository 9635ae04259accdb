package io.miso.node.socket;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * TLS on a non-blocking channel. It sends no {@code close_notify}, because the frames inside carry their lengths, and a truncated stream is just a broken one.
 * Not thread-safe.
 */
final class TlsChannel implements ByteChannel {

  /** One write encrypts about this much, which bounds its time on an event loop. */
  private static final int MAX_BYTES_PER_WRITE = 64 * 1024;

  private final ByteChannel socket;
  private final SSLEngine engine;

  // Between calls, each buffer has its bytes from its position to its limit.
  private final ByteBuffer received;
  private final ByteBuffer decrypted;
  private final ByteBuffer unsent;

  /** True if {@link #received} is known to have no whole record. */
  private boolean needsInput = true;

  private boolean isAtEnd;

  TlsChannel(ByteChannel socket, SSLEngine engine) throws SSLException {
    this.socket = socket;
    this.engine = engine;
    int recordBytes = engine.getSession().getPacketBufferSize();
    this.received = ByteBuffer.allocate(2 * recordBytes).flip();
    this.decrypted = ByteBuffer.allocate(recordBytes).flip();
    // The engine reads on only after it has answered a key update, which must fit behind unsent
    // data.
    this.unsent = ByteBuffer.allocate(3 * recordBytes).flip();
    engine.beginHandshake();
  }

  SSLSession session() {
    return engine.getSession();
  }

  /** Continues the handshake, and returns true once it is complete. It verifies certificates, so an event loop must not call this. */
  boolean handshake() throws IOException {
    boolean mayRead = true;
    while (true) {
      answerEngine();
      if (isAtEnd) {
        throw new EOFException("the other side closed the connection during the TLS handshake");
      }
      if (engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
        return flush();
      }
      if (!needsInput) {
        decrypt();
      } else if (mayRead) {
        mayRead = false;
        fill();
      } else {
        var unused = flush();
        return false;
      }
    }
  }

  /** Reads the socket at most once. The caller must check {@link #hasBufferedInput} and {@link #hasUnsentOutput} afterwards. */
  @Override
  public int read(ByteBuffer target) throws IOException {
    if (!hasBufferedInput()) {
      fill();
    }
    int count = 0;
    while (target.hasRemaining() && (decrypted.hasRemaining() || !(needsInput || isAtEnd))) {
      if (!decrypted.hasRemaining()) {
        decrypt();
        answerEngine();
      }
      int length = Math.min(target.remaining(), decrypted.remaining());
      target.put(decrypted.array(), decrypted.position(), length);
      decrypted.position(decrypted.position() + length);
      count += length;
    }
    return count == 0 && isAtEnd ? -1 : count;
  }

  /** Returns true if {@link #read} may return data or the end of the stream, although the socket is not readable. */
  boolean hasBufferedInput() {
    return decrypted.hasRemaining() || !needsInput || isAtEnd;
  }

  private void fill() throws IOException {
    int count = socket.read(received.compact());
    received.flip();
    isAtEnd = count < 0;
    needsInput = count <= 0;
  }

  private void decrypt() throws SSLException {
    SSLEngineResult result = engine.unwrap(received, decrypted.clear());
    decrypted.flip();
    isAtEnd = result.getStatus() == Status.CLOSED;
    needsInput = result.getStatus() == Status.BUFFER_UNDERFLOW || !received.hasRemaining();
    if (result.getStatus() == Status.BUFFER_OVERFLOW
        || received.remaining() == received.capacity()) {
      throw new SSLException("the other side sent a TLS record that is too large");
    }
  }

  /** Does the steps of a handshake or key update that need no input. */
  private void answerEngine() throws SSLException {
    while (!isAtEnd) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> encrypt(ByteBuffer.allocate(0));
        default -> {
          return;
        }
      }
    }
  }

  /** May take bytes that the socket has not taken yet; see {@link #hasUnsentOutput}. */
  @Override
  public int write(ByteBuffer source) throws IOException {
    int start = source.position();
    while (flush() && source.hasRemaining() && source.position() - start < MAX_BYTES_PER_WRITE) {
      encrypt(source);
    }
    return source.position() - start;
  }

  private void encrypt(ByteBuffer source) throws SSLException {
    try {
      Status status = engine.wrap(source, unsent.compact()).getStatus();
      if (status != Status.OK) {
        throw new SSLException("cannot encrypt a record: " + status);
      }
    } finally {
      unsent.flip();
    }
  }

  /** Writes as much as the socket takes. Returns true if nothing is left. */
  boolean flush() throws IOException {
    if (unsent.hasRemaining()) {
      socket.write(unsent);
    }
    return !unsent.hasRemaining();
  }

  /** Returns true if {@link #flush} is due once the socket is writable. */
  boolean hasUnsentOutput() {
    return unsent.hasRemaining();
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
