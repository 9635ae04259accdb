package io.miso.bench.collections;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;

/** Derives random entries from their numbers, so that a check needs no copy of the data. */
final class Entries {
  static final int BYTES = 200;

  /** Random bytes precede the number, so the order of entries is unrelated to their numbers. */
  private static final int NUMBER_OFFSET = 8;

  private static final int FIELD_BYTES = NUMBER_OFFSET + Integer.BYTES;

  private Entries() {}

  static byte[] entry(int number) {
    byte[] entry = new byte[BYTES];
    new SplittableRandom(number).nextBytes(entry);
    ByteBuffer.wrap(entry).putInt(NUMBER_OFFSET, number);
    return entry;
  }

  static double score(int number) {
    return new SplittableRandom(~number).nextInt();
  }

  static String field(int number) {
    return HexFormat.of().formatHex(entry(number), 0, FIELD_BYTES);
  }

  /** Returns the value of a hash's field. The two together are as long as an entry. */
  static byte[] fieldValue(int number) {
    return Arrays.copyOfRange(entry(number), 2 * FIELD_BYTES, BYTES);
  }

  /** Returns the number of an entry, or throws if any of its bytes is wrong. */
  static int numberOf(byte[] entry) {
    int number = ByteBuffer.wrap(entry).getInt(NUMBER_OFFSET);
    return checked(number, Arrays.equals(entry, entry(number)));
  }

  static int numberOf(byte[] member, double score) {
    int number = numberOf(member);
    return checked(number, score == score(number));
  }

  static int numberOf(String field, byte[] value) {
    int number = ByteBuffer.wrap(HexFormat.of().parseHex(field)).getInt(NUMBER_OFFSET);
    return checked(number, field.equals(field(number)) && Arrays.equals(value, fieldValue(number)));
  }

  private static int checked(int number, boolean isIntact) {
    if (!isIntact) {
      throw new IllegalStateException("entry " + number + " has the wrong content");
    }
    return number;
  }
}
