package io.miso.app.export;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Fails on a line that exceeds the limit, before it is buffered in memory. */
final class LimitedInput extends FilterInputStream {
  private final long longest;
  private long read;
  private boolean isAtEnd;

  LimitedInput(InputStream in, long longest) {
    super(in);
    this.longest = longest;
  }

  /** Resets the count for the next line. */
  void nextLine() {
    read = 0;
  }

  /** Returns whether the reader has asked for more than the input holds. */
  boolean isAtEnd() {
    return isAtEnd;
  }

  /** Returns about how many bytes of the line have been read. */
  long lineBytes() {
    return read;
  }

  boolean isExceeded() {
    return read > longest;
  }

  @Override
  public int read() throws IOException {
    int one = super.read();
    count(one < 0 ? -1 : 1);
    return one;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int some = super.read(buffer, offset, length);
    count(some);
    return some;
  }

  private void count(int bytes) throws IOException {
    isAtEnd |= bytes < 0;
    read += Math.max(0, bytes);
    if (isExceeded()) {
      throw new IOException("longer than " + longest + " bytes");
    }
  }
}
