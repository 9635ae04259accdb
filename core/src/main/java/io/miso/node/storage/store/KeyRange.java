package io.miso.node.storage.store;

import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The keys from an inclusive lower bound to an exclusive upper bound, compared as unsigned bytes. Immutable. */
public final class KeyRange {
  public static final KeyRange ALL = new KeyRange(new byte[0], null);

  private final byte[] from;
  private final byte @Nullable [] to;

  private KeyRange(byte[] from, byte @Nullable [] to) {
    this.from = from;
    this.to = to;
  }

  /**
   * Returns a range, which is empty unless {@code from} is less than {@code to}.
   *
   * @param to null for no upper bound
   */
  public static KeyRange of(byte[] from, byte @Nullable [] to) {
    return new KeyRange(from, to);
  }

  /** Returns the range that contains only this key. */
  public static KeyRange only(byte[] key) {
    return new KeyRange(key, successor(key));
  }

  /** Returns the range of all keys that start with a prefix. */
  public static KeyRange prefix(byte[] prefix) {
    for (int last = prefix.length - 1; last >= 0; last--) {
      if (prefix[last] != (byte) 0xff) {
        byte[] to = Arrays.copyOf(prefix, last + 1);
        to[last]++;
        return new KeyRange(prefix, to);
      }
    }
    return new KeyRange(prefix, null);
  }

  /** Returns the least key that is greater than this key. */
  public static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  public byte[] from() {
    return from;
  }

  /** Returns the exclusive upper bound, or null if there is none. */
  public byte @Nullable [] to() {
    return to;
  }

  /** Returns the part of this range that is greater than a key. */
  public KeyRange after(byte[] key) {
    return Arrays.compareUnsigned(key, from) < 0 ? this : new KeyRange(successor(key), to);
  }

  public boolean isEmpty() {
    return !endsAfter(from);
  }

  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(from, key) <= 0 && endsAfter(key);
  }

  public boolean overlaps(KeyRange other) {
    return !isEmpty() && !other.isEmpty() && endsAfter(other.from) && other.endsAfter(from);
  }

  /** Returns the keys that are in both ranges. */
  public KeyRange intersection(KeyRange other) {
    return new KeyRange(
        Arrays.compareUnsigned(from, other.from) >= 0 ? from : other.from,
        to != null && other.endsAfter(to) ? to : other.to);
  }

  /** Returns the least range that contains both ranges. */
  KeyRange span(KeyRange other) {
    return new KeyRange(
        Arrays.compareUnsigned(from, other.from) <= 0 ? from : other.from,
        to != null && other.endsAfter(to) ? other.to : to);
  }

  boolean endsAfter(byte[] key) {
    return to == null || Arrays.compareUnsigned(key, to) < 0;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyRange range
        && Arrays.equals(from, range.from)
        && Arrays.equals(to, range.to);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(from) + Arrays.hashCode(to);
  }

  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return "[" + hex.formatHex(from) + ", " + (to == null ? "end" : hex.formatHex(to)) + ")";
  }
}
