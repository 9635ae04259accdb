package io.miso.app.redisimport;

import io.miso.app.redisclient.RedisConnection;
import java.util.Map;
import java.util.Objects;

/**
 * A connection to a MISO node's Redis port that is logged in, with the node's {@code INFO}.
 */
record NodeClient(RedisConnection connection, Map<String, String> info) {
  private static final String MAX_VALUE_BYTES = "miso_max_value_bytes";
  private static final long PAGE_OVERHEAD_BYTES = 1 << 20;

  /** Returns true if these fields of {@code INFO} are those of a MISO node. */
  static boolean isNode(Map<String, String> info) {
    return info.containsKey(MAX_VALUE_BYTES);
  }

  /** Returns true if a server has {@code XINFO POSITION} and the option {@code IMPORT}. Release 0.3 does not. */
  static boolean hasStreamImport(Map<String, String> info) {
    return info.containsKey("miso_stream_import");
  }

  long maxValueBytes() {
    return Long.parseLong(Objects.requireNonNull(info.get(MAX_VALUE_BYTES)));
  }

  /** Returns the size limit for a page, which any value that the node accepts fits. */
  long maxPageBytes() {
    return maxValueBytes() + PAGE_OVERHEAD_BYTES;
  }
}
