package io.miso.bench.writers;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads all data of one node. */
interface Contents {
  /** A value with its expiry as Unix time, or {@link #NO_TTL}. */
  record Entry(String value, long expiresAtMs) {}

  long NO_TTL = Long.MAX_VALUE;

  /** Lists the keys that the node has without asking its peers. */
  Set<String> keys();

  /** Returns the entries of those keys that exist. */
  Map<String, Entry> read(List<String> keys);
}
