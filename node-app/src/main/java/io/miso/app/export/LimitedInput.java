package io.miso.app.export;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Ends the reading of a line that is longer than allowed, before it takes the memory. */
final class LimitedInput extends FilterInputStream {
  private final long longest;
  private long read;
  private boolean isAtEnd;

  LimitedInput(InputStream in, long longest) {
    super(in);
    this.longest = longest;
  }

  /** A line is over. */
  void nextLine() {
    read = 0;
  }

  /** Returns whether the reader has asked for more than the input holds. */
  boolean isAtEnd() {
    return isAtEnd;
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
