package io.miso.node.replication.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.record.Encodable;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.storage.journal.JournalEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/** Converts between records and {@code EncodedStates}. Decoding does not trust the peer. */
public final class LogCodec {

  private static final int MAX_SPARE_BYTES = 256 * 1024;

  /** The buffer of the last small entry. One is enough, because the thread that commits encodes nearly all entries. */
  private static final AtomicReference<@Nullable RecordBuffer> SPARE = new AtomicReference<>();

  private LogCodec() {}

  static EncodedStates encode(List<LogRecord> records) {
    RecordBuffer buffer =
        Objects.requireNonNullElseGet(SPARE.getAndSet(null), () -> new RecordBuffer(0));
    JournalEntry entry = new JournalEntry(buffer);
    long weight = 0;
    for (LogRecord record : records) {
      weight += record.weight();
    }
    entry.expect(weight);
    for (LogRecord record : records) {
      entry.addForPeers(
          record.key(), Encodable.of(record.delta().state()), record.kind().isFull());
    }
    EncodedStates encoded = toMessage(entry, records.size());
    if (Math.max(weight, buffer.size()) <= MAX_SPARE_BYTES) {
      SPARE.set(buffer);
    }
    return encoded;
  }

  /** Returns the function of a result of {@link OutgoingStates#encode}. */
  public static String functionOf(EncodedStates own) {
    try {
      return JournalEntry.firstFunction(own.getRecords());
    } catch (IOException e) {
      throw new AssertionError("this node cannot decode its own states", e);
    }
  }

  static EncodedStates toMessage(JournalEntry entry, int count) {
    return EncodedStates.newBuilder()
        .setCount(count)
        .setRecords(UnsafeByteOperations.unsafeWrap(entry.encode()))
        .build();
  }

  /** Returns the argument if compression does not make it smaller. */
  static EncodedStates compress(EncodedStates plain) {
    ByteString compressed = Zlib.deflate(plain.getRecords(), Deflater.BEST_SPEED);
    return compressed.size() >= plain.getRecords().size()
        ? plain
        : plain.toBuilder()
            .setInflatedBytes(plain.getRecords().size())
            .setRecords(compressed)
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

  /** Decodes records that this node has encoded. */
  public static List<Incoming> decodeOwn(EncodedStates encoded) {
    try {
      return decode(encoded, Integer.MAX_VALUE);
    } catch (MalformedStateException e) {
      throw new AssertionError("this node cannot decode its own states", e);
    }
  }

  private static byte[] inflate(EncodedStates encoded) throws IOException {
    int size = encoded.getInflatedBytes();
    return size == 0
        ? BackingArray.of(encoded.getRecords())
        : Zlib.inflate(encoded.getRecords(), size);
  }
}
