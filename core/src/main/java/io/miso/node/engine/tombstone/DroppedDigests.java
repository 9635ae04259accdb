package io.miso.node.engine.tombstone;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * The digests of states that were dropped, by the hashes of their keys, for some time: some 30 bytes each, so that all of a busy time are remembered. Not
 * thread-safe; time is an input.
 */
final class DroppedDigests {

  /** All that was dropped in one span, in a table with open addressing; 0 as a digest stands for nothing. */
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

    /** Answers by how many there are more. */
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

    /** Where the hash is, or would be. Hashes are even as they are. */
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
   * Nothing.
   *
   * @param spanMs they are forgotten by spans of so long
   * @param spans how many of them are remembered, besides the one that is not over
   * @param most digests; where there are more, the oldest are forgotten before their time
   */
  DroppedDigests(long spanMs, int spans, int most) {
    this.spanMs = Math.max(1, spanMs);
    this.spans = spans;
    this.most = most;
  }

  /** A state was dropped. */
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

  /** Whether what was dropped last under the hash had this digest. */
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
