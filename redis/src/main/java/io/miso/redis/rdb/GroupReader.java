package io.miso.redis.rdb;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Decodes one consumer group. It holds the whole group, because the owners of the pending entries come after all of those. */
final class GroupReader {

  private static final String NO_OWNER = "";

  /** Far above the node's own limit, which has a more exact error. */
  private static final int MAX_NAME_BYTES = 64 * 1024;

  private final Input in;
  private final Encoding encoding;
  private final ValueVisitor visitor;
  private final Map<EntryId, StreamValue.Pending> pending = new TreeMap<>();
  private final List<StreamValue.Consumer> consumers = new ArrayList<>();
  private long nameBytes;
  private boolean isTooLarge;

  GroupReader(Input in, Encoding encoding, ValueVisitor visitor) {
    this.in = in;
    this.encoding = encoding;
    this.visitor = visitor;
  }

  void read() {
    String name = name();
    EntryId lastRead = StreamReader.id(in);
    long entriesRead =
        encoding.includes(Encoding.STREAM_WITH_COUNTERS) ? in.number() : StreamValue.UNKNOWN;
    in.repeat(this::readPending);
    in.repeat(this::readConsumer);
    if (encoding.includes(Encoding.STREAM_WITH_RELEASED_ENTRIES)) {
      in.repeat(() -> readOwnedId(NO_OWNER));
    }
    if (isTooLarge) {
      visitor.unsupported("it has a group with more than " + RdbValue.MAX_ITEMS
          + " pending entries and consumers, or with names that are too long");
    } else {
      visitor.group(new StreamValue.Group(
          name,
          lastRead,
          Math.max(StreamValue.UNKNOWN, entriesRead),
          consumers,
          List.copyOf(pending.values())));
    }
  }

  private void readPending() {
    EntryId id = StreamReader.fixedId(in);
    StreamValue.Pending entry = new StreamValue.Pending(id, NO_OWNER, time(), in.length());
    if (admitsMore()) {
      pending.put(id, entry);
    }
  }

  private void readConsumer() {
    String name = name();
    long seenMs = time();
    long activeMs = encoding.includes(Encoding.STREAM_WITH_ACTIVE_TIMES)
        ? Math.max(StreamValue.UNKNOWN, in.signed(Long.BYTES))
        : seenMs;
    if (admitsMore()) {
      consumers.add(new StreamValue.Consumer(name, seenMs, activeMs));
    }
    in.repeat(() -> readOwnedId(name));
  }

  private void readOwnedId(String owner) {
    EntryId id = StreamReader.fixedId(in);
    StreamValue.Pending entry = pending.get(id);
    if (entry != null) {
      pending.put(id, new StreamValue.Pending(id, owner, entry.deliveredMs(), entry.deliveries()));
    } else if (!isTooLarge) {
      throw RdbException.damaged("a consumer has an entry that is not pending in its group");
    }
  }

  private boolean admitsMore() {
    isTooLarge |= pending.size() + consumers.size() >= RdbValue.MAX_ITEMS;
    return !isTooLarge;
  }

  private long time() {
    return Math.max(0, in.signed(Long.BYTES));
  }

  private String name() {
    byte[] name = RdbStrings.read(
        in, length -> length <= Math.min(MAX_NAME_BYTES, RdbValue.MAX_BYTES - nameBytes));
    if (name == null) {
      isTooLarge = true;
      return "";
    }
    nameBytes += name.length;
    return new String(name, StandardCharsets.ISO_8859_1);
  }
}
