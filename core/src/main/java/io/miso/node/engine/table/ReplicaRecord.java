package io.miso.node.engine.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CrdtType;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads and writes the one byte array that holds a small replica while it does not change. A record never leaves this process.
 *
 * <pre>
 * type (1 byte), name length and width (2), name, length of the next two parts (1), number, [{@link CheckpointState}], {@link Published}
 * </pre>
 *
 * <p>A name takes one byte per character if all are in Latin-1, and otherwise two.
 */
final class ReplicaRecord {
  static final int MAX_NAME_LENGTH = Short.MAX_VALUE;

  private static final int NAME_START = 3;
  private static final int MAX_NARROW_CHAR = 0xFF;

  private ReplicaRecord() {}

  /** @param out is overwritten */
  static byte[] of(ExpandedReplica replica, RecordBuffer out) {
    Published latest = replica.published;
    putName(out.clear().putByte(replica.key.type().number()), replica.key.name());
    int lengthIndex = out.size();
    out.putByte(0).putVarint(replica.number);
    if (replica.unsaved != null) {
      replica.unsaved.writeTo(out, replica.number, latest.version());
    }
    int length = out.size() - lengthIndex;
    latest.appendTo(out);
    byte[] record = out.toArray();
    assert length <= Byte.MAX_VALUE;
    record[lengthIndex] = (byte) length;
    return record;
  }

  private static void putName(RecordBuffer out, String name) {
    boolean isWide = false;
    for (int i = 0; i < name.length(); i++) {
      isWide |= name.charAt(i) > MAX_NARROW_CHAR;
    }
    int form = name.length() << 1 | (isWide ? 1 : 0);
    out.putByte(form >> Byte.SIZE).putByte(form);
    for (int i = 0; i < name.length(); i++) {
      if (isWide) {
        out.putByte(name.charAt(i) >> Byte.SIZE);
      }
      out.putByte(name.charAt(i));
    }
  }

  /** @param latest a view of the record */
  static ExpandedReplica expand(
      byte[] record, Published latest, ObjectKey object, boolean isStored) {
    Unsaved unsaved = isStored ? unsaved(record, latest) : null;
    ExpandedReplica replica = new ExpandedReplica(key(record, object), unsaved, latest);
    replica.number = number(record);
    return replica;
  }

  static CrdtType type(byte[] record) {
    return CrdtType.ofNumber(record[0]);
  }

  static CrdtKey key(byte[] record, ObjectKey object) {
    int bytes = nameEnd(record) - NAME_START;
    String name = isWide(record)
        ? ByteBuffer.wrap(record, NAME_START, bytes).asCharBuffer().toString()
        : new String(record, NAME_START, bytes, ISO_8859_1);
    return new CrdtKey(object, name, type(record));
  }

  static boolean hasName(byte[] record, String name) {
    if (nameLength(record) != name.length()) {
      return false;
    }
    boolean isWide = isWide(record);
    for (int i = 0; i < name.length(); i++) {
      int stored = isWide ? twoBytes(record, NAME_START + 2 * i) : record[NAME_START + i] & 0xFF;
      if (stored != name.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  static Published published(byte[] record) {
    int lengthIndex = nameEnd(record);
    return Published.ofRecord(record, lengthIndex + record[lengthIndex]);
  }

  static long number(byte[] record) {
    try {
      return afterName(record).readRawVarint64();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /** The record must be of a node with storage. */
  static Unsaved unsaved(byte[] record, Published latest) {
    try {
      CodedInputStream in = afterName(record);
      Unsaved unsaved = new Unsaved(latest);
      unsaved.read(in, in.readRawVarint64(), latest.version());
      return unsaved;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /** The record must be of a node with storage. */
  static long neededEntry(byte[] record) {
    try {
      CodedInputStream in = afterName(record);
      return CheckpointState.readNeededEntry(in, in.readRawVarint64());
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private static CodedInputStream afterName(byte[] record) {
    int lengthIndex = nameEnd(record);
    return CodedInputStream.newInstance(record, lengthIndex + 1, record[lengthIndex] - 1);
  }

  private static AssertionError unreadable(IOException cause) {
    return new AssertionError("cannot read a record that this node encoded", cause);
  }

  private static int nameEnd(byte[] record) {
    return NAME_START + (isWide(record) ? 2 : 1) * nameLength(record);
  }

  private static int nameLength(byte[] record) {
    return twoBytes(record, 1) >> 1;
  }

  private static boolean isWide(byte[] record) {
    return (twoBytes(record, 1) & 1) != 0;
  }

  private static int twoBytes(byte[] record, int index) {
    return (record[index] & 0xFF) << Byte.SIZE | (record[index + 1] & 0xFF);
  }
}
