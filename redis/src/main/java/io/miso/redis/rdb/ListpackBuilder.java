package io.miso.redis.rdb;

import java.io.ByteArrayOutputStream;

/** Encodes a {@link Listpack}. */
final class ListpackBuilder {

  /** In the header, this number of entries means that they must be counted. */
  private static final int MANY = 0xFFFF;

  private static final int MORE_LENGTH_BYTES = 1 << Listpack.BITS_PER_LENGTH_BYTE;

  private final ByteArrayOutputStream entries = new ByteArrayOutputStream();
  private final Output out = new Output(entries);
  private int count;

  void add(long number) {
    int start = entries.size();
    if (number >= 0 && number < Listpack.STRING_6_BITS) {
      out.put((int) number);
    } else if (number == (short) number) {
      out.put(Listpack.INTEGER_16_BITS);
      out.littleEndian(number, Short.BYTES);
    } else {
      out.put(Listpack.INTEGER_64_BITS);
      out.littleEndian(number, Long.BYTES);
    }
    endEntry(start);
  }

  void add(byte[] string) {
    int start = entries.size();
    if (string.length < Listpack.INTEGER_13_BITS - Listpack.STRING_6_BITS) {
      out.put(Listpack.STRING_6_BITS | string.length);
    } else {
      out.put(Listpack.STRING_32_BITS);
      out.littleEndian(string.length, Integer.BYTES);
    }
    out.put(string);
    endEntry(start);
  }

  /** Writes the entry's length. It is read backwards, so each byte but the first has a flag. */
  private void endEntry(int start) {
    int length = entries.size() - start;
    int width = Listpack.lengthBytes(length);
    for (int i = width - 1; i >= 0; i--) {
      int bits = (length >>> (i * Listpack.BITS_PER_LENGTH_BYTE)) % MORE_LENGTH_BYTES;
      out.put(i == width - 1 ? bits : bits | MORE_LENGTH_BYTES);
    }
    count++;
  }

  /** Writes the listpack as a string. */
  void writeTo(Output target) {
    long size = Listpack.HEADER_BYTES + entries.size() + 1L;
    target.number(size);
    target.littleEndian(size, Integer.BYTES);
    target.littleEndian(Math.min(count, MANY), Short.BYTES);
    target.put(entries.toByteArray());
    target.put(PackedStrings.TERMINATOR);
  }
}
