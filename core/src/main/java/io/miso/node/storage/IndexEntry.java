package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.grpc.storage.v1.IndexedRecord;
import io.miso.node.engine.replica.ExpiryTimer;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What the index has for a record of a copy that is on disk alone, in the form that {@code storage.proto} tells. Of several records, the last one's holds.
 *
 * @param hash of the key
 * @param digest of the state
 * @param nextMs the time of the next expiry event
 */
record IndexEntry(long hash, long digest, long nextMs, Kind kind) {
  private static final int KIND_AT = 3 * Long.BYTES;

  /**
   * What neighbours tend to have in common.
   *
   * @param continues whether the record is not the first of its copy
   */
  record Kind(ObjectKey object, CrdtType type, long life, boolean continues) {}

  /** @param state of all records of the copy */
  static IndexEntry of(CrdtKey key, Crdt<?> state, long life, boolean continues) {
    return new IndexEntry(
        KeyHash.of(key),
        state.digest(),
        state.expires() ? ExpiryTimer.nextMs(state, Long.MIN_VALUE) : Deadlines.NEVER,
        new Kind(key.object(), key.type(), life, continues));
  }

  byte[] bytes() {
    byte[] rest = IndexedRecord.newBuilder()
        .setFunction(kind.object().function())
        .setObjectId(kind.object().objectId())
        .setType(kind.type().number())
        .setLife(kind.life())
        .setContinues(kind.continues())
        .build()
        .toByteArray();
    return ByteBuffer.allocate(KIND_AT + rest.length)
        .putLong(hash)
        .putLong(digest)
        .putLong(nextMs)
        .put(rest)
        .array();
  }

  /** Reads one after the other. To decode the kind of each anew would be half of a start. */
  static final class Decoder {
    private byte[] last = new byte[KIND_AT];
    private @Nullable Kind kind;

    IndexEntry decode(byte[] bytes) throws IOException {
      if (kind == null
          || !Arrays.equals(bytes, KIND_AT, bytes.length, last, KIND_AT, last.length)) {
        IndexedRecord rest =
            IndexedRecord.parser().parseFrom(bytes, KIND_AT, bytes.length - KIND_AT);
        last = bytes;
        kind = new Kind(
            new ObjectKey(rest.getFunction(), rest.getObjectId()),
            CrdtType.ofNumber(rest.getType()),
            rest.getLife(),
            rest.getContinues());
      }
      ByteBuffer numbers = ByteBuffer.wrap(bytes);
      return new IndexEntry(numbers.getLong(), numbers.getLong(), numbers.getLong(), kind);
    }
  }
}
