package io.miso.node.storage.checkpoint;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.Deadlines;
import io.miso.node.codec.record.RecordBuffer;
import java.io.IOException;

/**
 * The second record of a checkpoint, under a key of the family DIGEST, RESIDENT or TOMBSTONE. It is stored far
 * from the state, so it names a replica whose state is lost, and reveals a state that is out of date.
 *
 * @param position the number of the replica's last change, or a later one; the checkpoint includes the journal up to that entry
 * @param digest of the state; never 0
 * @param dueMs the time of the next expiry event, or {@link Deadlines#NEVER}
 */
public record CatalogEntry(long position, long digest, long dueMs) {

  /** The {@code dueMs} of the marker for a lost tombstone. No marker has an expiry event. */
  static final long LOST_TOMBSTONE = Deadlines.NEVER - 1;

  public boolean isOfLostTombstone() {
    return dueMs == LOST_TOMBSTONE;
  }

  RecordBuffer writeTo(RecordBuffer out) {
    return out.putVarint(position)
        .putFixed(digest)
        .putVarint(dueMs == Deadlines.NEVER ? 0 : dueMs + 1);
  }

  static CatalogEntry read(CodedInputStream in) throws IOException {
    long position = in.readRawVarint64();
    long digest = in.readRawLittleEndian64();
    long due = in.readRawVarint64();
    return new CatalogEntry(position, digest, due == 0 ? Deadlines.NEVER : due - 1);
  }

  public byte[] encode() {
    return writeTo(new RecordBuffer(4 * Long.BYTES)).toArray();
  }

  public static CatalogEntry decode(byte[] value) throws IOException {
    return read(CodedInputStream.newInstance(value));
  }
}
