package io.miso.redis.scripting;

import io.miso.redis.lua.Lua;
import io.miso.redis.resp.RedisException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** The payload of {@code FUNCTION DUMP}: one RDB record per library, the RDB version, and a CRC-64 of all that. */
final class LibraryDump {

  /** The limit for the sources in a payload, after decompression. */
  private static final int MAX_SOURCE_BYTES = 16 << 20;

  private static final int FUNCTION_RECORD = 0xf5;
  private static final int LENGTH_32_BITS = 0x80;
  private static final int COMPRESSED = 0xc3;

  /** The version of Redis 7.0, which every server with functions accepts. */
  private static final short WRITTEN_VERSION = 10;

  private static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;

  /** The Jones polynomial, bit-reversed. */
  private static final long POLYNOMIAL = 0x95ac9329ac4bc9b5L;

  private LibraryDump() {}

  static byte[] write(List<String> sources) {
    ByteBuffer payload = ByteBuffer.allocate(
        sources.stream().mapToInt(source -> 2 + Integer.BYTES + source.length()).sum()
            + FOOTER_BYTES);
    for (String source : sources) {
      payload
          .put((byte) FUNCTION_RECORD)
          .put((byte) LENGTH_32_BITS)
          .putInt(source.length())
          .put(Lua.bytes(source));
    }
    payload.order(ByteOrder.LITTLE_ENDIAN).putShort(WRITTEN_VERSION);
    return payload.putLong(checksum(payload.array())).array();
  }

  /** Returns the sources in a payload, or throws a {@link RedisException}. */
  static List<String> read(byte[] payload) {
    if (payload.length < FOOTER_BYTES
        || ByteBuffer.wrap(payload)
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong(payload.length - Long.BYTES)
            != checksum(payload)) {
      throw new RedisException("ERR DUMP payload version or checksum are wrong");
    }
    ByteBuffer records = ByteBuffer.wrap(payload, 0, payload.length - FOOTER_BYTES);
    List<String> sources = new ArrayList<>();
    int spare = MAX_SOURCE_BYTES;
    while (records.hasRemaining()) {
      if (nextByte(records) != FUNCTION_RECORD) {
        throw new RedisException("ERR given type is not a function");
      }
      byte[] source = string(records, spare);
      require(source.length > 0 && source.length <= spare);
      spare -= source.length;
      sources.add(Lua.string(source));
    }
    return sources;
  }

  private static byte[] string(ByteBuffer input, int maxBytes) {
    int first = nextByte(input);
    if (first != COMPRESSED) {
      return take(input, length(first, input));
    }
    int compressedLength = length(nextByte(input), input);
    int length = length(nextByte(input), input);
    require(length <= maxBytes);
    return decompress(ByteBuffer.wrap(take(input, compressedLength)), length);
  }

  /** Reads a length of 6, 14 or 32 bits, as the two highest bits of its first byte say. */
  private static int length(int first, ByteBuffer input) {
    require(first <= LENGTH_32_BITS);
    int length = switch (first >> 6) {
      case 0 -> first;
      case 1 -> ((first & 0x3f) << Byte.SIZE) | nextByte(input);
      default -> ByteBuffer.wrap(take(input, Integer.BYTES)).getInt();
    };
    require(length >= 0);
    return length;
  }

  /** Decompresses LZF. The three highest bits of a control byte are 0 for a literal, and otherwise start the length of a back reference. */
  private static byte[] decompress(ByteBuffer input, int length) {
    ByteBuffer output = ByteBuffer.allocate(length);
    while (input.hasRemaining()) {
      int control = nextByte(input);
      int kind = control >> 5;
      int count = kind == 0 ? control + 1 : kind + 2 + (kind == 7 ? nextByte(input) : 0);
      require(count <= output.remaining());
      if (kind == 0) {
        output.put(take(input, count));
        continue;
      }
      int from = output.position() - 1 - (((control & 0x1f) << Byte.SIZE) | nextByte(input));
      require(from >= 0);
      for (int i = 0; i < count; i++) {
        output.put(output.get(from + i));
      }
    }
    require(!output.hasRemaining());
    return output.array();
  }

  private static int nextByte(ByteBuffer input) {
    require(input.hasRemaining());
    return Byte.toUnsignedInt(input.get());
  }

  private static byte[] take(ByteBuffer input, int count) {
    require(count <= input.remaining());
    byte[] bytes = new byte[count];
    input.get(bytes);
    return bytes;
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new RedisException("ERR the payload is malformed, or has more than " + MAX_SOURCE_BYTES
          + " bytes of source");
    }
  }

  /** Returns the checksum of a payload without its last eight bytes. */
  static long checksum(byte[] payload) {
    long crc = 0;
    for (int i = 0; i < payload.length - Long.BYTES; i++) {
      crc ^= Byte.toUnsignedLong(payload[i]);
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = (crc >>> 1) ^ (POLYNOMIAL & -(crc & 1));
      }
    }
    return crc;
  }
}
