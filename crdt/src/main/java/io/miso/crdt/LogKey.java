package io.miso.crdt;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The decoded key of an entry or of a part of a consumer group in an {@link AppendLog}. The components that a section does not use are empty or
 * {@link LogId#MIN}.
 *
 * <p>An entry's key is stored as 24 bytes: the id and a hash of the dot. The other keys are arrays of the section's number, the group, the consumer and
 * the id.
 */
record LogKey(Section section, String group, String consumer, LogId id) {

  /** The kinds of keys, in the order of the index. */
  enum Section {
    ENTRY(0),
    /** The creation of a group, with its first {@link LogCursor}. Nothing rewrites it, so a removal of the group wins over its use. */
    GROUP(1),
    CURSOR(2),
    CONSUMER(3),
    PENDING(4),
    /** The pending entries by consumer. These keys exist only in the index. */
    OWNED(5);

    final int number;

    Section(int number) {
      this.number = number;
    }
  }

  /** The sections with the cells of a group. */
  static final List<Section> OF_GROUP =
      List.of(Section.GROUP, Section.CURSOR, Section.CONSUMER, Section.PENDING);

  private static final int ENTRY_BYTES = LogId.BYTES + Long.BYTES;
  private static final Value NO_ID = Value.of(new byte[0]);

  static LogKey of(Section section, String group) {
    return new LogKey(section, group, "", LogId.MIN);
  }

  static LogKey entry(LogId id) {
    return new LogKey(Section.ENTRY, "", "", id);
  }

  static LogKey consumer(String group, String consumer) {
    return new LogKey(Section.CONSUMER, group, consumer, LogId.MIN);
  }

  static LogKey pending(String group, LogId id) {
    return new LogKey(Section.PENDING, group, "", id);
  }

  static LogKey owned(String group, String consumer, LogId id) {
    return new LogKey(Section.OWNED, group, consumer, id);
  }

  /** Returns the stored key of a new entry. */
  static Value encodeEntry(LogId id, long dotHash) {
    return ByteValue.owning(
        id.writeTo(ByteBuffer.allocate(ENTRY_BYTES)).putLong(dotHash).array());
  }

  /** Returns the stored form of a key that is no entry. */
  Value encode() {
    Value encodedId = section == Section.PENDING || section == Section.OWNED
        ? Value.of(id.writeTo(ByteBuffer.allocate(LogId.BYTES)).array())
        : NO_ID;
    return Value.array(
        List.of(Value.of(section.number), Value.of(group), Value.of(consumer), encodedId));
  }

  /** Returns null if the value is not the stored form of a key. */
  static @Nullable LogKey decode(Value key) {
    if (key instanceof ByteValue entry) {
      byte[] bytes = entry.shared();
      LogId id = bytes.length == ENTRY_BYTES ? LogId.read(ByteBuffer.wrap(bytes)) : LogId.MIN;
      return id.equals(LogId.MIN) ? null : entry(id);
    }
    return key instanceof ArrayValue array && array.elements().size() == 4
        ? decodeOfGroup(array.elements())
        : null;
  }

  private static @Nullable LogKey decodeOfGroup(List<Value> parts) {
    if (!(parts.get(0) instanceof Value.Whole number
        && parts.get(1) instanceof Value.Text group
        && parts.get(2) instanceof Value.Text consumer
        && parts.get(3) instanceof ByteValue encodedId)) {
      return null;
    }
    byte[] id = encodedId.bytes();
    for (Section section : OF_GROUP) {
      if (section.number == number.value()
          && (section == Section.CONSUMER || consumer.value().isEmpty())
          && id.length == (section == Section.PENDING ? LogId.BYTES : 0)) {
        return new LogKey(
            section,
            group.value(),
            consumer.value(),
            id.length == 0 ? LogId.MIN : LogId.read(ByteBuffer.wrap(id)));
      }
    }
    return null;
  }
}
