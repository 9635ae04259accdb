package io.miso.redis.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** The bytes of a connection. No method blocks. */
public interface Transport {

  /** Reads into a buffer of {@link Connections#READ_BYTES}. Returns false at the end of the stream. */
  boolean read(ByteBuffer target) throws IOException;

  /** Consumes as many bytes as possible. */
  void write(ByteBuffer source) throws IOException;

  /** Returns true if consumed bytes wait for the socket, so that {@link #write} must be called again. */
  default boolean hasUnsentBytes() {
    return false;
  }

  /** Returns the heap usage of the transport's own buffers. */
  default int bufferedBytes() {
    return 0;
  }

  /** Announces the end of the stream, if that is possible without waiting. */
  default void shutdown() throws IOException {}

  /** A socket without TLS. */
  record Plain(SocketChannel channel) implements Transport {
    @Override
    public boolean read(ByteBuffer target) throws IOException {
      return channel.read(target) >= 0;
    }

    @Override
    public void write(ByteBuffer source) throws IOException {
      channel.write(source);
    }
  }
}
