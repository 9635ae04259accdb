package io.miso.redis.rdb;

import java.util.stream.IntStream;
import java.util.zip.Checksum;

/** The CRC-64 with Jones's polynomial. */
final class Crc64 implements Checksum {

  private static final long REFLECTED_POLYNOMIAL = 0x95AC9329AC4BC9B5L;
  private static final long[] TABLE =
      IntStream.range(0, 256).mapToLong(Crc64::remainder).toArray();

  private long crc;

  @Override
  public void update(int value) {
    crc = TABLE[(int) ((crc ^ value) & 0xFF)] ^ (crc >>> Byte.SIZE);
  }

  @Override
  public void update(byte[] bytes, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      update(bytes[i]);
    }
  }

  @Override
  public long getValue() {
    return crc;
  }

  @Override
  public void reset() {
    crc = 0;
  }

  private static long remainder(int value) {
    long crc = value;
    for (int bit = 0; bit < Byte.SIZE; bit++) {
      crc = (crc >>> 1) ^ ((crc & 1) == 0 ? 0 : REFLECTED_POLYNOMIAL);
    }
    return crc;
  }
}
