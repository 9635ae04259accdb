package io.miso.redis.server;

import io.miso.crdt.ByteValue;
import io.miso.crdt.Crdt;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Value;
import io.miso.redis.keyspace.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored reply to a connection's latest pop. Its bytes are the source if there is one, the position, and the reply.
 *
 * @param position that of the reply in the connection's output
 * @param source null unless the elements can be requeued
 */
record PopRecord(long position, ByteBuffer reply, @Nullable Source source) {

  /** No position starts with this byte. */
  private static final byte HAS_SOURCE = -1;

  private static final int SOURCE_BYTES = 3 + 2 * Integer.BYTES;

  /** The end of a list from which a pop has taken so many elements. */
  record Source(int database, Key key, boolean isLast, int count) {}

  Value encode() {
    byte[] key = source == null ? new byte[0] : source.key.bytes();
    ByteBuffer bytes = ByteBuffer.allocate(
        (source == null ? 0 : SOURCE_BYTES + key.length) + Long.BYTES + reply.remaining());
    if (source != null) {
      bytes.put(HAS_SOURCE).put((byte) source.database).putInt(key.length).put(key);
      bytes.put((byte) (source.isLast ? 1 : 0)).putInt(source.count);
    }
    return Value.of(bytes.putLong(position).put(reply.duplicate()).array());
  }

  /** Returns null if the state is not a record. SDK clients can write anything under its name. */
  static @Nullable PopRecord decode(@Nullable Crdt<?> state) {
    if (!(state instanceof LWWRegister register
        && register.value().orElse(null) instanceof ByteValue value
        && value.length() > Long.BYTES)) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.wrap(value.bytes());
    Source source = null;
    if (bytes.get(0) == HAS_SOURCE) {
      int database = bytes.position(1).get();
      int keyBytes = bytes.getInt();
      if (keyBytes < 0 || keyBytes > bytes.limit() - SOURCE_BYTES - Long.BYTES) {
        return null;
      }
      source =
          new Source(database, Key.of(take(bytes, keyBytes)), bytes.get() != 0, bytes.getInt());
    }
    return new PopRecord(bytes.getLong(), bytes.slice(), source);
  }

  /** Returns the position after the reply. */
  long end() {
    return position + reply.remaining();
  }

  /** Returns the reply from a position on; nothing if the position is outside it. */
  ByteBuffer rest(long from) {
    return from >= position && from < end()
        ? reply.slice().position((int) (from - position))
        : ByteBuffer.allocate(0);
  }

  /** Returns the last strings of the reply. That of a list pop has only arrays and bulk strings, and ends with the elements. */
  List<byte[]> lastStrings(int count) {
    List<byte[]> strings = new ArrayList<>();
    for (ByteBuffer bytes = reply.slice(); bytes.hasRemaining(); ) {
      boolean isBulk = bytes.get() == '$';
      int length = 0;
      for (byte digit = bytes.get(); digit != '\r'; digit = bytes.get()) {
        length = 10 * length + digit - '0';
      }
      bytes.position(bytes.position() + 1);
      if (isBulk) {
        strings.add(take(bytes, length));
        bytes.position(bytes.position() + 2);
      }
    }
    return strings.subList(strings.size() - count, strings.size());
  }

  private static byte[] take(ByteBuffer bytes, int length) {
    byte[] taken = new byte[Math.min(length, bytes.remaining())];
    bytes.get(taken);
    return taken;
  }
}
