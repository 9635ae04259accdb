package io.miso.redis.rdb;

import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.Numbers;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/** Encodes a value without compression. */
final class RdbWriter {

  private RdbWriter() {}

  static byte[] write(RdbValue value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<byte[]> items = value.items();
    RedisType type = value.type();
    out.write(code(type));
    if (type != RedisType.STRING) {
      length(
          out, type == RedisType.HASH || type == RedisType.ZSET ? items.size() / 2 : items.size());
    }
    for (int i = 0; i < items.size(); i++) {
      if (type == RedisType.ZSET && i % 2 == 1) {
        out.writeBytes(ByteBuffer.allocate(Double.BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putDouble(Numbers.parseDouble(items.get(i)))
            .array());
      } else {
        length(out, items.get(i).length);
        out.writeBytes(items.get(i));
      }
    }
    return out.toByteArray();
  }

  private static int code(RedisType type) {
    return switch (type) {
      case STRING -> Format.STRING;
      case LIST -> Format.LIST;
      case SET -> Format.SET;
      case HASH -> Format.HASH;
      case ZSET -> Format.SORTED_SET;
      case STREAM -> throw new IllegalArgumentException("a stream is not an RdbValue");
    };
  }

  private static void length(ByteArrayOutputStream out, int length) {
    if (length < Format.LENGTH_14_BITS) {
      out.write(length);
    } else if (length < Format.LENGTH_14_BITS << Byte.SIZE) {
      out.write(Format.LENGTH_14_BITS | (length >> Byte.SIZE));
      out.write(length);
    } else {
      out.write(Format.LENGTH_32_BITS);
      out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
    }
  }
}
