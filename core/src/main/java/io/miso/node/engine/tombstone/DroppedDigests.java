package io.miso.node.engine.tombstone;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * Temporarily remembers the digests of dropped states by key hash. An entry takes about 30 bytes,
 * so all drops of a busy period fit. Not thread-safe; time is an input.
 */
final class DroppedDigests {

  /** The drops of one time span, in a table with open addressing. Digest 0 marks an empty slot. */
  private static final class Span {
    private static final int LEAST = 64;

    private final long endMs;
    private long[] hashes = new long[LEAST];
    private long[] digests = new long[LEAST];
    private int count;

    Span(long endMs) {
      this.endMs = endMs;
    }

    long get(long hash) {
      return digests[place(hash)];
    }

    /** Returns 1 if the hash is new, otherwise 0. */
    int put(long hash, long digest) {
      if (2 * (count + 1) > hashes.length) {
        grow();
      }
      int place = place(hash);
      int more = digests[place] == 0 ? 1 : 0;
      hashes[place] = hash;
      digests[place] = digest;
      count += more;
      return more;
    }

    /**
     * Returns the slot that has or would have the hash. Hashes are already uniformly distributed.
     */
    private int place(long hash) {
      int mask = hashes.length - 1;
      int place = (int) hash & mask;
      while (digests[place] != 0 && hashes[place] != hash) {
        place = (place + 1) & mask;
      }
      return place;
    }

    private void grow() {
      long[] oldHashes = hashes;
      long[] oldDigests = digests;
      hashes = new long[2 * oldHashes.length];
      digests = new long[2 * oldHashes.length];
      for (int i = 0; i < oldHashes.length; i++) {
        if (oldDigests[i] != 0) {
          int place = place(oldHashes[i]);
          hashes[place] = oldHashes[i];
          digests[place] = oldDigests[i];
        }
      }
    }
  }

  private final long spanMs;
  private final int spans;
  private final int most;

  /** Latest first. */
  private final Deque<Span> remembered = new ArrayDeque<>();

  private int count;

  /**
   * Creates an empty instance.
   *
   * @param spanMs the length of a span; the digests of a span expire together
   * @param spans the number of spans to keep besides the current one
   * @param most the maximum number of digests; beyond it, the oldest are discarded early
   */
  DroppedDigests(long spanMs, int spans, int most) {
    this.spanMs = Math.max(1, spanMs);
    this.spans = spans;
    this.most = most;
  }

  /** Records a dropped state. */
  void add(long hash, long digest, long nowMs) {
    forget(nowMs);
    Span latest = remembered.peekFirst();
    if (latest == null || latest.endMs <= nowMs || latest.count >= most / 2) {
      latest = new Span(nowMs + spanMs);
      remembered.addFirst(latest);
    }
    count += latest.put(hash, nonZero(digest));
    while (count > most && remembered.size() > 1) {
      count -= remembered.removeLast().count;
    }
  }

  /** Returns true if the last state dropped under the hash had this digest. */
  boolean contains(long hash, long digest, long nowMs) {
    forget(nowMs);
    for (Iterator<Span> spansLeft = remembered.iterator(); spansLeft.hasNext(); ) {
      long known = spansLeft.next().get(hash);
      if (known != 0) {
        return known == nonZero(digest);
      }
    }
    return false;
  }

  int count() {
    return count;
  }

  private void forget(long nowMs) {
    while (!remembered.isEmpty() && remembered.getLast().endMs + spans * spanMs <= nowMs) {
      count -= remembered.removeLast().count;
    }
  }

  private static long nonZero(long digest) {
    return digest == 0 ? 1 : digest;
  }
}
