package io.miso.crdt;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;

/**
 * The 64-bit hash (XXH3) under digests and value indexes. It depends on content alone: equal content has one hash on every node, JVM and
 * release. Digests are compared between nodes, so changing a hash here is a change of the replication protocol.
 */
final class Hash {

  static final Hasher64 XXH3 = Hashing.xxh3_64();

  private Hash() {}

  /** @param tag distinguishes different kinds of things with the same content */
  static long of(int tag, long content) {
    return XXH3.hashLongLongToLong(tag, content);
  }

  static long of(long first, long second) {
    return XXH3.hashLongLongToLong(first, second);
  }

  static long of(long first, long second, long third) {
    return XXH3.hashLongLongLongToLong(first, second, third);
  }

  static long of(long first, long[] rest) {
    // A stream has the same result, but allocates a buffer of several hundred bytes.
    return rest.length == 2
        ? of(first, rest[0], rest[1])
        : XXH3.hashStream().putLong(first).putLongs(rest).getAsLong();
  }

  static long of(ReplicaId replica) {
    return of(replica.nodeHigh(), replica.nodeLow(), replica.birth());
  }

  /** Returns a number that practically no other dot has. */
  static long of(Dot dot) {
    return of(of(dot.replica()), dot.sequence());
  }
}
