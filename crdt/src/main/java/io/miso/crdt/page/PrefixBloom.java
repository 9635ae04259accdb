package io.miso.crdt.page;

import java.util.List;

/**
 * A Bloom filter of the first bytes of some keys. The bits of one key are in one block, so a probe costs one miss of
 * the CPU's cache (Putze, Sanders and Singler 2007). Filters are stored, so the hash must never change.
 *
 * <pre>
 * filter: length of the prefixes as a varint, block*
 * </pre>
 */
final class PrefixBloom {
  /** The length of the prefixes if the filter has whole keys. */
  static final int WHOLE_KEYS = Integer.MAX_VALUE;

  private static final int PROBES = 6;

  /** This many bits of a hash select a bit in a block. */
  private static final int PROBE_BITS = 9;

  private static final int BLOCK_BITS = 1 << PROBE_BITS;
  private static final int BLOCK_BYTES = BLOCK_BITS / Byte.SIZE;

  private PrefixBloom() {}

  /** There must be a row. */
  static byte[] of(List<Row> rows, int prefixBytes, int bitsPerKey) {
    byte[] bits = new byte[(rows.size() * bitsPerKey + BLOCK_BITS - 1) / BLOCK_BITS * BLOCK_BYTES];
    for (int i = 0; i < rows.size(); i++) {
      long hash = hash(rows.get(i).key(), prefixBytes);
      int block = blockStart(hash, bits.length);
      for (int probe = 0; probe < PROBES; probe++) {
        int bit = bit(hash, probe);
        bits[block + (bit >>> 3)] |= (byte) (1 << (bit & 7));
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

  /** Returns false if no key of a filter starts like another. It tests all bits, because the CPU could not predict an early exit. */
  static boolean mayContain(ByteReader filter, byte[] key) {
    long hash = hash(new ByteReader(key), prefixBytes(filter));
    int block = blockStart(hash, filter.remaining());
    int found = 1;
    for (int probe = 0; probe < PROBES; probe++) {
      int bit = bit(hash, probe);
      found &= filter.peekByte(block + (bit >>> 3)) >> (bit & 7);
    }
    return found == 1;
  }

  /** Uses the highest bits of the hash, which the probes leave. */
  private static int blockStart(long hash, int filterBytes) {
    return (int) (((hash >>> Integer.SIZE) * (filterBytes / BLOCK_BYTES)) >>> Integer.SIZE)
        * BLOCK_BYTES;
  }

  private static int bit(long hash, int probe) {
    return (int) (hash >>> (probe * PROBE_BITS)) & (BLOCK_BITS - 1);
  }

  private static long hash(ByteReader key, int prefixBytes) {
    int length = Math.min(prefixBytes, key.remaining());
    long hash = length;
    for (int left = length; left > 0; left -= Long.BYTES) {
      hash = mix(hash) ^ key.readWord(Math.min(left, Long.BYTES));
    }
    return mix(hash);
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
