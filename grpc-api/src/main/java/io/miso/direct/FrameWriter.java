package io.miso.direct;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;

/** Collects length-prefixed frames, and writes them to a non-blocking channel. Not thread-safe. */
public final class FrameWriter {

  private static final byte[] EMPTY = {};
  private static final int MIN_BYTES = 256;

  private final int retainedBytes;

  private byte[] bytes = EMPTY;

  private int start;
  private int end;

  /** Creates a writer that has no buffer while nothing is waiting, for connections that are many and often idle. */
  public FrameWriter() {
    this(0);
  }

  /** Creates a writer that reuses its buffer if that has at most the given size. */
  public FrameWriter(int retainedBytes) {
    this.retainedBytes = retainedBytes;
  }

  /** Returns the number of bytes that are not written yet. */
  public int size() {
    return end - start;
  }

  public void add(MessageLite frame) throws IOException {
    int length = frame.getSerializedSize();
    addPrefix(length);
    frame.writeTo(CodedOutputStream.newInstance(bytes, end, length));
    end += length;
  }

  /** Adds a ping, or the answer to one. */
  public void addPing() {
    addPrefix(0);
  }

  private void addPrefix(int length) {
    int needed = Integer.BYTES + length;
    if (bytes.length - end < needed) {
      int held = size();
      bytes =
          Arrays.copyOfRange(bytes, start, end + Math.max(Math.max(needed, MIN_BYTES), held / 2));
      start = 0;
      end = held;
    }
    ByteBuffer.wrap(bytes).putInt(end, length);
    end += Integer.BYTES;
  }

  /** Writes as much as the channel takes. Returns true if nothing is left. */
  public boolean flush(WritableByteChannel channel) throws IOException {
    boolean isFull = false;
    while (start < end && !isFull) {
      ByteBuffer slice = ByteBuffer.wrap(bytes, start, Math.min(size(), FrameReader.MAX_TRANSFER));
      start += channel.write(slice);
      isFull = slice.hasRemaining();
    }
    if (!isFull) {
      bytes = bytes.length > retainedBytes ? EMPTY : bytes;
      start = 0;
      end = 0;
    }
    return !isFull;
  }
}
