package io.miso.node.replication.log;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** Compresses bytes in memory, and inflates those of a peer, which it does not trust. */
public final class Zlib {
  private static final int BUFFER_BYTES = 16 * 1024;

  private Zlib() {}

  /** Compresses data at a level of {@link Deflater}. */
  public static ByteString deflate(ByteString plain, int level) {
    ByteString.Output compressed = ByteString.newOutput();
    Deflater deflater = new Deflater(level);
    try (OutputStream out = new DeflaterOutputStream(compressed, deflater, BUFFER_BYTES)) {
      plain.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot compress in memory", e);
    } finally {
      deflater.end();
    }
    return compressed.toByteString();
  }

  /** Inflates exactly the stated number of bytes, which the caller has checked against its limit. */
  public static byte[] inflate(ByteString compressed, int size) throws IOException {
    try (InputStream in = new InflaterInputStream(compressed.newInput())) {
      byte[] plain = in.readNBytes(size);
      if (plain.length != size || in.read() >= 0) {
        throw new IOException("the inflated size is not the stated one");
      }
      return plain;
    }
  }
}
