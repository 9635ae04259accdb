package io.miso.node.recovery.aside;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the lines of a file as bytes, so that a damaged line can be copied unchanged. */
final class RawLines implements Closeable {
  private final InputStream in;
  private final byte[] buffer = new byte[64 << 10];
  private int position;
  private int limit;

  RawLines(Path file) throws IOException {
    this.in = Files.newInputStream(file);
  }

  /** Skips up to this many lines, and returns their number. */
  long skip(long lines) throws IOException {
    long skipped = 0;
    while (skipped < lines && copyNext(OutputStream.nullOutputStream())) {
      skipped++;
    }
    return skipped;
  }

  /** Copies the next line with its line feed, and any blank lines before it. Returns false at the end of the file. */
  boolean copyNext(OutputStream out) throws IOException {
    boolean hasText = false;
    boolean hasEnded = false;
    while (!hasEnded && fill()) {
      int start = position;
      while (!hasEnded && position < limit) {
        byte next = buffer[position++];
        hasText |= next != '\n' && next != '\r';
        hasEnded = hasText && next == '\n';
      }
      out.write(buffer, start, position - start);
    }
    return hasText;
  }

  private boolean fill() throws IOException {
    if (position == limit) {
      position = 0;
      limit = Math.max(0, in.read(buffer));
    }
    return limit > 0;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
