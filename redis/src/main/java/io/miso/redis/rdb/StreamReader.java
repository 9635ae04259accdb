package io.miso.redis.rdb;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a stream. Its entries are in nodes, each with a base id and a listpack. The listpack starts with the numbers of live and deleted entries and
 * the names of shared fields. An entry has flags, its distance from the base id, its fields, and its own number of strings.
 */
final class StreamReader {

  private static final int ID_BYTES = 2 * Long.BYTES;

  private final Input in;
  private final Encoding encoding;
  private final Supplier<byte @Nullable []> strings;
  private final ValueVisitor visitor;
  private EntryId top = EntryId.MIN;
  private long size;
  private boolean hasSkippedNode;

  /** @param strings reads a string, or reports it as unsupported and returns null */
  StreamReader(
      Input in, Encoding encoding, Supplier<byte @Nullable []> strings, ValueVisitor visitor) {
    this.in = in;
    this.encoding = encoding;
    this.strings = strings;
    this.visitor = visitor;
  }

  /** Reads an id of 16 bytes. */
  static EntryId fixedId(Input in) {
    return new EntryId(in.bigEndian(Long.BYTES), in.bigEndian(Long.BYTES));
  }

  /** Reads an id of two numbers. */
  static EntryId id(Input in) {
    return new EntryId(in.number(), in.number());
  }

  void read() {
    in.repeat(this::readNode);
    readCounters();
    in.repeat(() -> new GroupReader(in, encoding, visitor).read());
    if (encoding.includes(Encoding.STREAM_WITH_PRODUCERS)) {
      skipProducers();
    }
  }

  private void readNode() {
    byte[] baseBytes = RdbStrings.read(in, length -> length == ID_BYTES);
    if (baseBytes == null) {
      throw RdbException.damaged("a stream's node has an invalid id");
    }
    EntryId base = fixedId(new Input(baseBytes));
    byte[] bytes = strings.get();
    if (bytes == null) {
      hasSkippedNode = true;
      return;
    }
    Listpack node = new Listpack(bytes);
    long entries = node.nextNumber() + node.nextNumber();
    List<byte[]> sharedNames = take(node, node.nextNumber());
    node.next();
    for (long i = 0; i < entries; i++) {
      readEntry(node, base, sharedNames);
    }
    if (node.hasNext()) {
      throw RdbException.damaged("a stream's node has more entries than it states");
    }
  }

  private void readEntry(Listpack node, EntryId base, List<byte[]> sharedNames) {
    long flags = node.nextNumber();
    EntryId id = new EntryId(base.ms() + node.nextNumber(), base.sequence() + node.nextNumber());
    List<byte[]> fields = (flags & Format.SAME_FIELDS) == 0
        ? take(node, 2 * node.nextNumber())
        : withValues(sharedNames, node);
    node.next();
    if ((flags & Format.DELETED_ENTRY) != 0) {
      return;
    }
    if (fields.isEmpty() || !id.isAfter(top)) {
      throw RdbException.damaged("a stream's entry is empty or out of order");
    }
    top = id;
    size++;
    visitor.entry(new StreamValue.Entry(id, fields));
  }

  private static List<byte[]> withValues(List<byte[]> names, Listpack node) {
    List<byte[]> fields = new ArrayList<>();
    for (byte[] name : names) {
      fields.add(name);
      fields.add(node.next());
    }
    return fields;
  }

  private static List<byte[]> take(Listpack node, long count) {
    if (count > RdbValue.MAX_ITEMS) {
      throw new RdbException("it has a stream entry with more than " + RdbValue.MAX_ITEMS
          + " strings, which is the limit");
    }
    List<byte[]> taken = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      taken.add(node.next());
    }
    return taken;
  }

  private void readCounters() {
    if (in.length() != size && !hasSkippedNode) {
      throw RdbException.damaged("a stream's length differs from its number of entries");
    }
    EntryId last = id(in);
    if (encoding.includes(Encoding.STREAM_WITH_COUNTERS)) {
      // The id of the first entry is redundant.
      in.skipNumbers(2);
      EntryId maxDeleted = id(in);
      visitor.counters(new StreamValue.Counters(last, in.length(), maxDeleted));
    } else {
      visitor.counters(new StreamValue.Counters(last, size, EntryId.MIN));
    }
  }

  /** Skips the state of {@code XADD IDMP}: two settings, each producer's recent messages, and two statistics. */
  private void skipProducers() {
    in.skipNumbers(2);
    long producers = in.length();
    for (long i = 0; i < producers; i++) {
      RdbStrings.skip(in);
      in.repeat(() -> {
        RdbStrings.skip(in);
        in.skipNumbers(2);
      });
    }
    in.skipNumbers(2);
    if (producers > 0) {
      visitor.inexact("MISO does not keep the ids of idempotent producers (XADD IDMP)");
    }
  }
}
