package io.miso.redis.rdb;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Holds encoded elements until their number is known, which the format puts before them. */
public interface Spool {

  /** Returns the stream that appends to this spool. */
  OutputStream stream();

  /** Copies all bytes. Nothing is appended afterwards. */
  void copyTo(OutputStream target) throws IOException;

  /** Returns a spool for a value of limited size. */
  static Spool inMemory() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    return new Spool() {
      @Override
      public OutputStream stream() {
        return bytes;
      }

      @Override
      public void copyTo(OutputStream target) throws IOException {
        bytes.writeTo(target);
      }
    };
  }
}
