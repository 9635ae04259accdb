package io.miso.node.storage;

import com.google.protobuf.CodedInputStream;
import io.miso.node.codec.record.RecordBuffer;
import java.io.IOException;

/** The numbers of an object's indexed checkpoints, or a change to them. */
record ObjectCount(int live, int tombstones) {
  static final ObjectCount NONE = new ObjectCount(0, 0);

  /** @param sign 1 to add the checkpoint, -1 to remove it */
  static ObjectCount of(Checkpoint indexed, int sign) {
    return indexed.isTombstone() ? new ObjectCount(0, sign) : new ObjectCount(sign, 0);
  }

  ObjectCount plus(ObjectCount other) {
    return new ObjectCount(live + other.live, tombstones + other.tombstones);
  }

  byte[] encode() {
    return new RecordBuffer(16).putVarint(live).putVarint(tombstones).toArray();
  }

  /** Format 2 has only the first number. */
  static ObjectCount decode(byte[] value) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(value);
    return new ObjectCount(in.readRawVarint32(), in.isAtEnd() ? 0 : in.readRawVarint32());
  }
}
