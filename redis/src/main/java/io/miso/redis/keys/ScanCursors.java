package io.miso.redis.keys;

import io.miso.redis.resp.RedisException;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** The numeric {@code SCAN} cursors of one function. Each stands for a cursor of {@link Database#page}, which is a name. */
final class ScanCursors {

  /** The number of scans that can be in progress, including abandoned ones. */
  static final int MAX_OPEN = 4096;

  /** A client can repeat one of this many latest pages. */
  private static final int MAX_USED = 512;

  /** Cursors fit into a double. They are random, so a cursor from another node or from before a restart is unknown here. */
  private static final long ID_BOUND = 1L << 52;

  /** The estimated heap usage of a cursor, without its characters. */
  private static final int CURSOR_BYTES = 128;

  // The tables are separate, so that a fast scan cannot displace the cursor of a slow one.
  private final Recent<Long, String> open = new Recent<>(MAX_OPEN, ScanCursors::bytesOf);
  private final Recent<Long, String> used = new Recent<>(MAX_USED, ScanCursors::bytesOf);

  /** Drops cursors until all functions together fit into a limit. The largest function loses its oldest ones, and used ones first. */
  static void trim(Collection<ScanCursors> functions, long maxBytes) {
    while (functions.stream().mapToLong(ScanCursors::bytes).sum() > maxBytes) {
      ScanCursors largest =
          Collections.max(functions, Comparator.comparingLong(ScanCursors::bytes));
      (largest.used.weight() > 0 ? largest.used : largest.open).removeOldest();
    }
  }

  private long bytes() {
    return open.weight() + used.weight();
  }

  private static long bytesOf(String position) {
    return CURSOR_BYTES + (long) Character.BYTES * position.length();
  }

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

  /** Returns the positions of the latest scans in progress, by cursor. */
  Map<Long, String> newest(long maxBytes) {
    return open.newest(maxBytes);
  }

  /** Continues a scan of the function's previous primary. */
  void adopt(long id, String position) {
    open.put(id, position);
  }
}
