package io.miso.direct;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Arrays;

/**
 * Splits the bytes of a non-blocking channel into length-prefixed frames. Its memory grows with the
 * bytes that have arrived, not with the length that a frame claims. Not thread-safe.
 */
public final class FrameReader {

  /** The JDK copies through a native buffer of the size of each read or write, and caches it. */
  static final int MAX_TRANSFER = 256 * 1024;

  private static final int MIN_READ = 4096;

  /** Protobuf's default limit for the nesting of messages. */
  public static final int USUAL_DEPTH = 100;

  private final byte[] scratch;
  private byte[] bytes;
  private int start;
  private int end;

  /** @param scratch may be shared by the readers of one thread; see {@link #releaseScratch} */
  public FrameReader(byte[] scratch) {
    this.scratch = scratch;
    this.bytes = scratch;
  }

  /** Reads once. Returns the number of bytes, or -1 at the end of the stream. */
  public int readFrom(ReadableByteChannel channel) throws IOException {
    if (start == end) {
      use(scratch, 0);
    } else if (bytes.length - end < MIN_READ) {
      int held = end - start;
      long wanted = Math.min(2L * held, Math.max(held, Integer.BYTES + nextLength()));
      use(Arrays.copyOfRange(bytes, start, start + Math.toIntExact(wanted + MIN_READ)), held);
    }
    int count =
        channel.read(ByteBuffer.wrap(bytes, end, Math.min(bytes.length - end, MAX_TRANSFER)));
    end += Math.max(0, count);
    return count;
  }

  /** Returns the length of the next frame, or -1 if its prefix is incomplete. The caller must limit it. */
  public long nextLength() {
    if (end - start < Integer.BYTES) {
      return -1;
    }
    long length = 0;
    for (int i = 0; i < Integer.BYTES; i++) {
      length = (length << Byte.SIZE) | Byte.toUnsignedLong(bytes[start + i]);
    }
    return length;
  }

  /** Returns true if the next frame is complete. */
  public boolean hasFrame() {
    long length = nextLength();
    return length >= 0 && length <= end - start - Integer.BYTES;
  }

  /** Removes the next frame if it is a ping or the answer to one, and returns true in that case. */
  public boolean takePing() {
    boolean isPing = nextLength() == 0;
    start += isPing ? Integer.BYTES : 0;
    return isPing;
  }

  /** Removes and parses the next frame, which must be complete. */
  public <T> T take(Parser<T> parser, int maxDepth) throws InvalidProtocolBufferException {
    int length = (int) nextLength();
    CodedInputStream in = CodedInputStream.newInstance(bytes, start + Integer.BYTES, length);
    in.setRecursionLimit(maxDepth);
    start += Integer.BYTES + length;
    T frame = parser.parseFrom(in);
    in.checkLastTagWas(0);
    return frame;
  }

  /** Drops all bytes. */
  public void clear() {
    use(scratch, 0);
  }

  /** Moves the remaining bytes out of the scratch buffer. Returns the heap that this reader then holds. */
  public int releaseScratch() {
    if (start == end) {
      clear();
      return 0;
    }
    if (bytes == scratch || (bytes.length > MAX_TRANSFER && end - start < bytes.length / 4)) {
      use(Arrays.copyOfRange(bytes, start, end), end - start);
    }
    return bytes.length;
  }

  private void use(byte[] next, int length) {
    bytes = next;
    start = 0;
    end = length;
  }
}
