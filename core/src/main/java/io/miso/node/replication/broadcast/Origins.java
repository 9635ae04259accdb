package io.miso.node.replication.broadcast;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The number of the last message from each publishing node. A message that arrives twice, or after a later one, is dropped. Not thread-safe. */
final class Origins {
  /** Beyond this, the origin that has been silent for longest is forgotten. */
  static final int MAX_ORIGINS = 10_000;

  /** The messages of two functions can take different routes. */
  private record Key(long origin, int functionHash) {}

  private final Map<Key, Long> last = new LinkedHashMap<>(16, 0.75f, true);

  /** Returns the origin under which a child's message continues. A child therefore cannot suppress messages by using another site's origin. */
  static long below(String site, long origin) {
    try {
      MessageDigest hash = MessageDigest.getInstance("SHA-256");
      hash.update(ByteBuffer.allocate(Long.BYTES).putLong(origin).flip());
      return ByteBuffer.wrap(hash.digest(site.getBytes(StandardCharsets.UTF_8))).getLong() | 1;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** Notes a message, and returns true if it is later than all others of its origin. */
  boolean isNew(Envelope message) {
    Key key = new Key(message.origin(), message.channel().function().hashCode());
    Long before = last.get(key);
    if (before != null && before >= message.number()) {
      return false;
    }
    last.put(key, message.number());
    if (last.size() > MAX_ORIGINS) {
      last.remove(last.keySet().iterator().next());
    }
    return true;
  }
}
