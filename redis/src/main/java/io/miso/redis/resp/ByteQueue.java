package io.miso.redis.resp;

import java.nio.ByteBuffer;

/** A growing queue of bytes in one array. */
public final class ByteQueue {

  private static final int MIN_SPARE = 256;

  /** An empty queue keeps an array of at most this size. */
  private static final int RETAINED_CAPACITY = 16 * 1024;

  private static final byte[] NO_BYTES = {};

  private byte[] bytes = NO_BYTES;
  private int start;
  private int end;

  public int size() {
    return end - start;
  }

  public boolean isEmpty() {
    return end == start;
  }

  public int capacity() {
    return bytes.length;
  }

  /** Returns a view of the first bytes, which is valid until the queue changes. */
  public ByteBuffer head(int count) {
    return ByteBuffer.wrap(bytes, start, count);
  }

  public void removeFirst(int count) {
    start += count;
    if (start == end) {
      start = 0;
      end = 0;
      bytes = bytes.length > RETAINED_CAPACITY ? NO_BYTES : bytes;
    }
  }

  /** Keeps only the first bytes. */
  public void truncate(int size) {
    end = start + size;
    removeFirst(0);
  }

  /** Removes all bytes, and frees the array. */
  public void discard() {
    bytes = NO_BYTES;
    start = 0;
    end = 0;
  }

  public void add(ByteBuffer source) {
    int count = source.remaining();
    reserve(count);
    source.get(bytes, end, count);
    end += count;
  }

  void add(byte[] source) {
    reserve(source.length);
    System.arraycopy(source, 0, bytes, end, source.length);
    end += source.length;
  }

  void add(char character) {
    reserve(1);
    bytes[end++] = (byte) character;
  }

  private void reserve(int count) {
    if (count > bytes.length - end) {
      int needed = size() + count;
      // The spare half makes both growing and compacting amortized constant time. It leaves
      // out the new bytes, because a large value is usually followed only by a line end.
      int capacity = needed + Math.max(MIN_SPARE, size() / 2);
      byte[] target = capacity <= bytes.length ? bytes : new byte[capacity];
      System.arraycopy(bytes, start, target, 0, size());
      bytes = target;
      end -= start;
      start = 0;
    }
  }
}
