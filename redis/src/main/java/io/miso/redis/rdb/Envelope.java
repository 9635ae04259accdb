package io.miso.redis.rdb;

import io.miso.redis.resp.RedisException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A payload: its body, and then the RDB version and a checksum, both little-endian. */
record Envelope(Input body, int version) {

  private static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;

  static byte[] seal(byte[] body, int version) {
    byte[] payload = Arrays.copyOf(body, body.length + FOOTER_BYTES);
    ByteBuffer footer =
        ByteBuffer.wrap(payload, body.length, FOOTER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    footer.putShort((short) version);
    footer.putLong(checksum(payload));
    return payload;
  }

  /** Checks the footer, or throws a {@link RedisException}. */
  static Envelope open(byte[] payload) {
    int length = payload.length - FOOTER_BYTES;
    ByteBuffer bytes = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    if (length < 0 || bytes.getLong(length + Short.BYTES) != checksum(payload)) {
      throw new RedisException("ERR DUMP payload version or checksum are wrong");
    }
    return new Envelope(new Input(payload, length), Short.toUnsignedInt(bytes.getShort(length)));
  }

  private static long checksum(byte[] payload) {
    Crc64 crc = new Crc64();
    crc.update(payload, 0, payload.length - Long.BYTES);
    return crc.getValue();
  }
}
