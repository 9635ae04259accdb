package io.miso.node.storage.checkpoint;

import com.google.protobuf.CodedInputStream;
import io.miso.node.codec.record.RecordBuffer;
import java.io.IOException;

/** The numbers of an object's indexed checkpoints, or a change to them. */
public record ObjectCount(int live, int tombstones) {
  public static final ObjectCount NONE = new ObjectCount(0, 0);

  /** Returns the change from adding a checkpoint (sign 1) or removing it (sign -1). */
  public static ObjectCount of(Checkpoint indexed, int sign) {
    return indexed.isTombstone() ? new ObjectCount(0, sign) : new ObjectCount(sign, 0);
  }

  public ObjectCount plus(ObjectCount other) {
    return new ObjectCount(live + other.live, tombstones + other.tombstones);
  }

  byte[] encode() {
    return new RecordBuffer(16).putVarint(live).putVarint(tombstones).toArray();
  }

  /** Format 2 has only the first number. */
  public static ObjectCount decode(byte[] value) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(value);
    return new ObjectCount(in.readRawVarint32(), in.isAtEnd() ? 0 : in.readRawVarint32());
  }
}
