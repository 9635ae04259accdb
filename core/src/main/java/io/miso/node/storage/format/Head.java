package io.miso.node.storage.format;

import com.google.protobuf.CodedInputStream;
import io.miso.node.codec.record.RecordBuffer;
import java.io.IOException;

/**
 * The counters that every commit writes.
 *
 * @param commit the number of the commit; sessions use it to recognize an outdated disk
 * @param firstEntry the position of the oldest journal entry
 * @param nextEntry the position of the next journal entry
 * @param births the last replica generation allocated under the node's id
 * @param stamp the highest timestamp that the node has issued or observed
 * @param writersFrom checkpoints before this position must not continue under their writer ids,
 *     because later writes under those ids may have been lost
 * @param incomplete true while the node lacks data that it cannot name, and no peer has supplied it
 */
public record Head(
    long commit,
    long firstEntry,
    long nextEntry,
    long births,
    long stamp,
    long writersFrom,
    boolean incomplete) {

  public static final Head INITIAL = new Head(0, 1, 1, 0, 0, 0, false);

  byte[] encode() {
    return new RecordBuffer(64)
        .putVarint(commit)
        .putVarint(firstEntry)
        .putVarint(nextEntry)
        .putVarint(births)
        .putVarint(stamp)
        .putVarint(writersFrom)
        .putByte(incomplete ? 1 : 0)
        .toArray();
  }

  static Head decode(byte[] value) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(value);
    return new Head(
        in.readRawVarint64(),
        in.readRawVarint64(),
        in.readRawVarint64(),
        in.readRawVarint64(),
        in.readRawVarint64(),
        in.readRawVarint64(),
        in.readBool());
  }
}
