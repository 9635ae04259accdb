package io.miso.redis.rdb;

import io.miso.redis.resp.RedisException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.IntStream;

/** The end of a payload: the RDB version and a CRC-64 with Jones's polynomial, both little-endian. */
final class Envelope {

  private static final short WRITTEN_VERSION = 9;
  private static final int MAX_VERSION = 12;
  private static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;
  private static final long REFLECTED_POLYNOMIAL = 0x95AC9329AC4BC9B5L;
  private static final long[] TABLE =
      IntStream.range(0, 256).mapToLong(Envelope::remainder).toArray();

  private Envelope() {}

  static byte[] seal(byte[] body) {
    byte[] payload = Arrays.copyOf(body, body.length + FOOTER_BYTES);
    ByteBuffer footer =
        ByteBuffer.wrap(payload, body.length, FOOTER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    footer.putShort(WRITTEN_VERSION);
    footer.putLong(checksum(payload));
    return payload;
  }

  /** Checks the footer, and returns the bytes before it. */
  static Input open(byte[] payload) {
    int length = payload.length - FOOTER_BYTES;
    ByteBuffer bytes = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    if (length < 0
        || Short.toUnsignedInt(bytes.getShort(length)) > MAX_VERSION
        || bytes.getLong(length + Short.BYTES) != checksum(payload)) {
      throw new RedisException("ERR DUMP payload version or checksum are wrong");
    }
    return new Input(payload, length);
  }

  private static long checksum(byte[] payload) {
    long crc = 0;
    for (int i = 0; i < payload.length - Long.BYTES; i++) {
      crc = TABLE[(int) ((crc ^ payload[i]) & 0xFF)] ^ (crc >>> Byte.SIZE);
    }
    return crc;
  }

  private static long remainder(int value) {
    long crc = value;
    for (int bit = 0; bit < Byte.SIZE; bit++) {
      crc = (crc >>> 1) ^ ((crc & 1) == 0 ? 0 : REFLECTED_POLYNOMIAL);
    }
    return crc;
  }
}
