package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import java.util.BitSet;

/** A Bloom filter of keys, with one hash function. It contains every key that was added, and some others. */
final class KeyFilter {
  private static final int BITS_PER_KEY = 64;
  private static final int MIN_BITS = 1 << 16;
  private static final int MAX_BITS = 1 << 23;

  private final int size;
  private final BitSet bits = new BitSet();

  KeyFilter(long expectedKeys) {
    size = (int) Math.max(MIN_BITS, Math.min(MAX_BITS, BITS_PER_KEY * expectedKeys));
  }

  void add(CrdtKey key) {
    bits.set(index(key));
  }

  boolean mayContain(CrdtKey key) {
    return bits.get(index(key));
  }

  private int index(CrdtKey key) {
    return Math.floorMod(KeyHash.of(key), size);
  }
}
