package io.miso.node.replication.log;

import io.miso.grpc.replication.v1.BulkProgress;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Records of one function, encoded for sending. All peers' queues share one instance, which keeps no
 * decoded state. Immutable.
 */
public final class LogEntry {

  /** The usual limit of an entry. A receiver joins an entry in one step, during which its event loop serves no local call. */
  public static final int MAX_RECORDS = 1_000;

  private static final long MAX_WEIGHT = 256 * 1024;

  /** The limit of an entry that keeps the changes of one object together. */
  public static final int MAX_ATOMIC_RECORDS = 10_000;

  /** Like {@link #MAX_ATOMIC_RECORDS}. */
  public static final long MAX_ATOMIC_WEIGHT = 1 << 20;

  /** The heap of an entry apart from its encoding, and of each record in it. */
  private static final int ENTRY_BYTES = 200;

  private static final int RECORD_BYTES = 32;

  private final String function;
  private final CrdtKey[] keys;
  private final LogRecord.Kind[] kinds;
  private final long[] fromVersions;
  private final long[] toVersions;
  private final long[] sinceMs;
  private final BitSet joinsPrevious = new BitSet(0);
  private final BitSet expiring = new BitSet(0);
  private final EncodedStates encoded;
  private final long weight;
  private final long oldestMs;
  private final int deltas;

  private LogEntry(String function, List<LogRecord> records, EncodedStates encoded) {
    this.function = function;
    this.encoded = encoded;
    int size = records.size();
    keys = new CrdtKey[size];
    kinds = new LogRecord.Kind[size];
    fromVersions = new long[size];
    toVersions = new long[size];
    sinceMs = new long[size];
    long totalWeight = 0;
    int deltaCount = 0;
    long firstMs = Long.MAX_VALUE;
    for (int i = 0; i < size; i++) {
      LogRecord record = records.get(i);
      keys[i] = record.key();
      kinds[i] = record.kind();
      fromVersions[i] = record.delta().versions().from();
      toVersions[i] = record.delta().versions().to();
      sinceMs[i] = record.delta().sinceMs();
      firstMs = Math.min(firstMs, sinceMs[i]);
      joinsPrevious.set(i, record.joinsPrevious());
      totalWeight += record.weight();
      deltaCount += record.kind().isFull() ? 0 : 1;
      expiring.set(i, record.delta().state().expires());
    }
    weight = totalWeight;
    deltas = deltaCount;
    oldestMs = firstMs;
  }

  /** Encodes local changes. */
  public static LogEntry of(String function, List<LogRecord> records) {
    return new LogEntry(function, records, LogCodec.encode(records));
  }

  /** Encodes and compresses one range of a scan. */
  public static LogEntry ofBulk(List<LogRecord> records, BulkProgress progress) {
    EncodedStates compressed = LogCodec.compress(LogCodec.encode(records));
    return new LogEntry(
        progress.getFunction(),
        records,
        compressed.toBuilder().setBulk(progress).build());
  }

  /** Returns the usual limit of the {@link #weight} of an entry that fits into batches of a size. */
  public static long maxWeight(long batchBytes) {
    return Math.min(MAX_WEIGHT, batchBytes);
  }

  /** Returns an entry that replaces this one, with other records. */
  public LogEntry with(List<LogRecord> records) {
    return isBulk() ? ofBulk(records, encoded.getBulk()) : of(function, records);
  }

  /** Returns an entry with only the records of some keys, which may be this one; empty if there are none. */
  public Optional<LogEntry> only(Predicate<CrdtKey> isKept) {
    long kept = Arrays.stream(keys).filter(isKept).count();
    if (kept == 0 || kept == keys.length) {
      return kept == 0 ? Optional.empty() : Optional.of(this);
    }
    List<LogRecord> rest = new ArrayList<>();
    boolean continuesKept = false;
    for (LogRecord record : records()) {
      continuesKept &= record.joinsPrevious();
      if (isKept.test(record.key())) {
        rest.add(new LogRecord(record.key(), record.kind(), record.delta(), continuesKept));
        continuesKept = true;
      }
    }
    return Optional.of(with(rest));
  }

  public String function() {
    return function;
  }

  public boolean isBulk() {
    return encoded.hasBulk();
  }

  /** Returns true if the entry is a part of a split delta. Such an entry has one record. */
  public boolean isPart() {
    return kinds.length == 1 && kinds[0].isPart();
  }

  /** Returns true if both entries are parts of the same split delta. */
  public boolean isPartOfSameDelta(LogEntry other) {
    return isPart()
        && other.isPart()
        && keys[0].equals(other.keys[0])
        && versions(0).equals(other.versions(0));
  }

  /** Returns true if the entry exceeds the limits for the changes of one object. */
  public boolean isOversized() {
    return size() > MAX_ATOMIC_RECORDS || weight > MAX_ATOMIC_WEIGHT;
  }

  public EncodedStates encoded() {
    return encoded;
  }

  public int size() {
    return keys.length;
  }

  /** Returns the number of records that are not whole states. */
  public int deltas() {
    return deltas;
  }

  /** Returns the sum of the records' weights. */
  public long weight() {
    return weight;
  }

  /** Returns how much of a batch's size the entry takes; compression does not count. The weight bounds the heap that the receiver needs. */
  public long wireWeight() {
    return Math.max(
        weight / 2, Math.max(encoded.getSerializedSize(), LogCodec.plainBytes(encoded)));
  }

  /** Returns an estimate of the heap that the entry takes. */
  public long heapBytes() {
    return ENTRY_BYTES
        + (long) RECORD_BYTES * keys.length
        + encoded.getRecords().size();
  }

  public List<CrdtKey> keys() {
    return Collections.unmodifiableList(Arrays.asList(keys));
  }

  public CrdtKey key(int index) {
    return keys[index];
  }

  public LogRecord.Kind kind(int index) {
    return kinds[index];
  }

  /** Returns true if a record deletes its CRDT or has a deadline. */
  public boolean isShortLived(int index) {
    return kinds[index] == LogRecord.Kind.TOMBSTONE || expiring.get(index);
  }

  /** Returns true if a record has a deadline. */
  public boolean expires(int index) {
    return expiring.get(index);
  }

  public Versions versions(int index) {
    return new Versions(fromVersions[index], toVersions[index]);
  }

  /** Returns the time of a record's first change, or at which a scan read its state. */
  public long sinceMs(int index) {
    return sinceMs[index];
  }

  public long oldestMs() {
    return oldestMs;
  }

  /** Decodes the records. */
  public List<LogRecord> records() {
    List<Incoming> states = LogCodec.decodeOwn(encoded);
    List<LogRecord> records = new ArrayList<>(keys.length);
    for (int i = 0; i < keys.length; i++) {
      Delta delta = new Delta(states.get(i).state(), sinceMs[i], versions(i));
      records.add(new LogRecord(keys[i], kinds[i], delta, joinsPrevious.get(i)));
    }
    return records;
  }
}
