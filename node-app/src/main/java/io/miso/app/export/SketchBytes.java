package io.miso.app.export;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.stream.IntStream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** Compresses the registers of a HyperLogLog with zlib, because most of those of a small one are 0. */
final class SketchBytes {
  private static final int REGISTERS = 16_384;
  private static final int MAX_VALUE = 63;

  private SketchBytes() {}

  static byte[] compress(byte[] registers) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(bytes)) {
      out.write(registers);
    }
    return bytes.toByteArray();
  }

  /** @throws IOException unless the bytes are the compressed registers of a HyperLogLog */
  static byte[] expand(byte[] compressed) throws IOException {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
      byte[] registers = in.readNBytes(REGISTERS + 1);
      if (registers.length != REGISTERS
          || IntStream.range(0, REGISTERS).anyMatch(i -> (registers[i] & ~MAX_VALUE) != 0)) {
        throw new IOException("expected " + REGISTERS + " registers from 0 to " + MAX_VALUE);
      }
      return registers;
    }
  }
}
