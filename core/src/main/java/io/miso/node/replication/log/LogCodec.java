package io.miso.node.replication.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.storage.JournalEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** Converts between records and {@code EncodedStates}. Decoding does not trust the peer. */
public final class LogCodec {

  private static final int BUFFER_BYTES = 16 * 1024;

  private LogCodec() {}

  static EncodedStates encode(List<LogRecord> records) {
    JournalEntry entry = new JournalEntry();
    for (LogRecord record : records) {
      entry.addForPeers(
          record.key(), record.delta().state(), record.kind() != LogRecord.Kind.DELTA);
    }
    return EncodedStates.newBuilder()
        .setCount(records.size())
        .setRecords(UnsafeByteOperations.unsafeWrap(entry.encode()))
        .build();
  }

  /** Returns the argument if compression does not make it smaller. */
  static EncodedStates compress(EncodedStates plain) {
    ByteString.Output compressed = ByteString.newOutput();
    Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    try (OutputStream out = new DeflaterOutputStream(compressed, deflater, BUFFER_BYTES)) {
      plain.getRecords().writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot compress in memory", e);
    } finally {
      deflater.end();
    }
    return compressed.size() >= plain.getRecords().size()
        ? plain
        : plain.toBuilder()
            .setInflatedBytes(plain.getRecords().size())
            .setRecords(compressed.toByteString())
            .build();
  }

  /** Returns the size of the records without compression, as their sender states it. */
  public static long plainBytes(EncodedStates encoded) {
    return Math.max(
        encoded.getRecords().size(), Integer.toUnsignedLong(encoded.getInflatedBytes()));
  }

  /**
   * Decodes all records.
   *
   * @param maxBytes the limit for {@link #plainBytes}; at most {@code Integer.MAX_VALUE}
   * @throws MalformedStateException if the records are invalid, too large, or not as many as stated
   */
  public static List<Incoming> decode(EncodedStates encoded, long maxBytes)
      throws MalformedStateException {
    if (plainBytes(encoded) > maxBytes) {
      throw new MalformedStateException(
          "encoded states of " + plainBytes(encoded) + " bytes exceed the size limit");
    }
    List<Incoming> states = new ArrayList<>();
    try {
      JournalEntry.decodeForPeers(inflate(encoded), (key, state, isFull) -> {
        if (states.size() >= encoded.getCount()) {
          throw new IOException("more records than stated");
        }
        states.add(new Incoming(key, state, isFull));
      });
    } catch (IOException e) {
      throw new MalformedStateException("invalid encoded states: " + e.getMessage());
    }
    if (states.size() != encoded.getCount()) {
      throw new MalformedStateException("invalid encoded states: fewer records than stated");
    }
    return states;
  }

  private static byte[] inflate(EncodedStates encoded) throws IOException {
    int size = encoded.getInflatedBytes();
    if (size == 0) {
      return encoded.getRecords().toByteArray();
    }
    try (InputStream in = new InflaterInputStream(encoded.getRecords().newInput())) {
      byte[] plain = in.readNBytes(size);
      if (plain.length != size || in.read() >= 0) {
        throw new IOException("the inflated size is not the stated one");
      }
      return plain;
    }
  }
}
