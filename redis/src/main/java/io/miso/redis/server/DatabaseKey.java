package io.miso.redis.server;

import io.miso.node.operation.ObjectKey;
import io.miso.redis.keyspace.Key;
import java.util.Comparator;

/** A key in one function's database. */
record DatabaseKey(ObjectKey database, Key key) implements Comparable<DatabaseKey> {

  private static final Comparator<DatabaseKey> ORDER = Comparator.comparing(DatabaseKey::key)
      .thenComparing(each -> each.database.function())
      .thenComparing(each -> each.database.objectId());

  /** The estimated heap usage of a key and its entries in the tables of {@link Blocking} or {@link WatchedKeys}, without its name. */
  private static final int OVERHEAD = 360;

  /** Returns the estimated heap usage of watching this key or blocking on it. */
  long heapBytes() {
    return OVERHEAD + (long) Character.BYTES * key.name().length();
  }

  /** See {@link Key#compareTo}. */
  @Override
  public int compareTo(DatabaseKey other) {
    return ORDER.compare(this, other);
  }
}
