package io.miso.crdt.page;

import java.util.List;

/**
 * A Bloom filter of the first bytes of some keys, with about 0.5 % false positives. Filters are stored, so the hash must never change.
 *
 * <pre>
 * filter: length of the prefixes as a varint, bits
 * </pre>
 */
final class PrefixBloom {
  /** The length of the prefixes if the filter has whole keys. */
  static final int WHOLE_KEYS = Integer.MAX_VALUE;

  private static final int BITS_PER_KEY = 12;
  private static final int PROBES = 5;

  private PrefixBloom() {}

  /** There must be a row. */
  static byte[] of(List<Row> rows, int prefixBytes) {
    byte[] bits = new byte[(rows.size() * BITS_PER_KEY + Byte.SIZE - 1) / Byte.SIZE];
    for (int i = 0; i < rows.size(); i++) {
      long hash = hash(rows.get(i).key(), prefixBytes);
      for (int probe = 0; probe < PROBES; probe++) {
        int bit = bit(hash, probe, bits.length);
        bits[bit >>> 3] |= (byte) (1 << (bit & 7));
      }
    }
    return new ByteWriter(ByteWriter.varintBytes(prefixBytes) + bits.length)
        .putVarint(prefixBytes)
        .putBytes(bits)
        .toArray();
  }

  static int prefixBytes(ByteReader filter) {
    return filter.readCount();
  }

  /** Returns false if no key of a filter starts like another. */
  static boolean mayContain(ByteReader filter, byte[] key) {
    long hash = hash(new ByteReader(key), prefixBytes(filter));
    for (int probe = 0; probe < PROBES; probe++) {
      int bit = bit(hash, probe, filter.remaining());
      if ((filter.peekByte(bit >>> 3) & (1 << (bit & 7))) == 0) {
        return false;
      }
    }
    return true;
  }

  /** Derives each probe from the two halves of one hash (Kirsch and Mitzenmacher 2006). */
  private static int bit(long hash, int probe, int filterBytes) {
    long fraction = Integer.toUnsignedLong((int) hash + probe * (int) (hash >>> Integer.SIZE));
    return (int) ((fraction * filterBytes * Byte.SIZE) >>> Integer.SIZE);
  }

  /** FNV-1a, followed by a step that spreads the last bytes over all bits. */
  private static long hash(ByteReader key, int prefixBytes) {
    long hash = 0xcbf29ce484222325L;
    for (int left = Math.min(prefixBytes, key.remaining()); left > 0; left--) {
      hash = (hash ^ key.readByte()) * 0x100000001b3L;
    }
    hash = (hash ^ (hash >>> Integer.SIZE)) * 0x9e3779b97f4a7c15L;
    return hash ^ (hash >>> Integer.SIZE);
  }
}
