package io.miso.redis.keys;

import io.miso.redis.resp.RedisException;
import java.util.concurrent.ThreadLocalRandom;

/** The numeric {@code SCAN} cursors of one function. Each stands for a cursor of {@link Database#page}, which is a name. */
final class ScanCursors {

  /** The number of scans that can be in progress, including abandoned ones. */
  static final int MAX_OPEN = 4096;

  /** A client can repeat one of this many latest pages. */
  private static final int MAX_USED = 512;

  /** Cursors fit into a double. They are random, so a cursor from another node or from before a restart is unknown here. */
  private static final long ID_BOUND = 1L << 52;

  // The tables are separate, so that a fast scan cannot displace the cursor of a slow one.
  private final Recent<Long, String> open = new Recent<>(MAX_OPEN);
  private final Recent<Long, String> used = new Recent<>(MAX_USED);

  /** Returns a new cursor, which is not 0. */
  long add(String position) {
    long id = ThreadLocalRandom.current().nextLong(1, ID_BOUND);
    open.put(id, position);
    return id;
  }

  /** Returns the position of a cursor, or throws if it is unknown. */
  String position(long id) {
    String position = open.get(id);
    position = position == null ? used.get(id) : position;
    if (position == null) {
      throw new RedisException(
          "ERR invalid cursor: it has expired or belongs to another node, start again with 0");
    }
    return position;
  }

  /** Notes that a cursor's page was returned. */
  void markUsed(long id) {
    String position = open.remove(id);
    if (position != null) {
      used.put(id, position);
    }
  }
}
