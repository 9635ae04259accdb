package io.miso.node.engine.replica;

import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.codec.record.RecordSequence;
import io.miso.node.codec.record.StateEncoder;
import io.miso.node.operation.CrdtKey;

/**
 * Encodes and decodes the records of one event loop. It keeps the decoded form of the latest ones, because a request often has several commands for one key, such as
 * {@code INCR} and {@code EXPIRE}. Not thread-safe.
 */
public final class RecordCodec {
  /** Each young collection copies the cached states, so there are few. */
  private static final int SLOTS = 64;

  private final RecordBuffer buffer = new RecordBuffer(0);
  private final StateEncoder encoder = new StateEncoder(new RecordSequence());
  private final byte[][] records = new byte[SLOTS][];
  private final Published[] decoded = new Published[SLOTS];

  /**
   * Returns a version as a record if it fits into one, and otherwise unchanged.
   *
   * @param hash of the replica
   */
  public Published encode(CrdtKey key, int hash, Published version) {
    if (!(version instanceof DecodedVersion objects)
        || objects.version() == 0
        || !objects.isSmall()
        || key.name().length() > ReplicaRecord.MAX_NAME_LENGTH) {
      return version;
    }
    ReplicaRecord record = ReplicaRecord.of(key, objects, buffer, encoder);
    int slot = hash & (SLOTS - 1);
    records[slot] = record.bytes();
    decoded[slot] = objects;
    return record;
  }

  /** Like {@link Published#decoded}. */
  public Published decode(int hash, Published version) {
    if (!(version instanceof ReplicaRecord record)) {
      return version;
    }
    int slot = hash & (SLOTS - 1);
    if (records[slot] != record.bytes()) {
      decoded[slot] = record.decoded();
      records[slot] = record.bytes();
    }
    record.markUsed();
    return decoded[slot];
  }
}
