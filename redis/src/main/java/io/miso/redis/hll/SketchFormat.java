package io.miso.redis.hll;

import static io.miso.crdt.HyperLogLog.MAX_VALUE;
import static io.miso.crdt.HyperLogLog.REGISTERS;

import io.miso.crdt.HyperLogLog;
import io.miso.redis.resp.RedisException;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts between sketches and Redis's strings. A string has a header of 16 bytes: {@code HYLL}, the encoding, three unused bytes and a cached count.
 * The dense encoding packs six bits per register, lowest bits first. The sparse encoding is a series of runs:
 *
 * <ul>
 *   <li>{@code 00llllll}: l + 1 zeros
 *   <li>{@code 01llllll llllllll}: l + 1 zeros
 *   <li>{@code 1vvvvvll}: l + 1 registers with the value v + 1
 * </ul>
 */
public final class SketchFormat {

  private static final byte[] MAGIC = {'H', 'Y', 'L', 'L'};
  private static final int HEADER_BYTES = 16;
  private static final int ENCODING_OFFSET = 4;
  private static final byte DENSE = 0;
  private static final byte SPARSE = 1;

  /** This bit of the header's last byte says that the cached count is not valid. */
  private static final int STALE = 0x80;

  private static final int REGISTER_BITS = 6;
  private static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * REGISTER_BITS / Byte.SIZE;

  /** The default of Redis's {@code hll-sparse-max-bytes}. */
  private static final int MAX_SPARSE_BYTES = 3000;

  private static final int VALUE_RUN = 0x80;
  private static final int LONG_ZERO_RUN = 0x40;
  private static final int MAX_SHORT_ZEROS = 64;
  private static final int MAX_RUN_VALUE = 32;
  private static final int MAX_RUN_LENGTH = 4;

  private SketchFormat() {}

  /** Returns the string that {@code GET} shows for a sketch. Equal sketches give equal strings, which never have a cached count. */
  public static byte[] render(HyperLogLog sketch) {
    byte[] registers = sketch.registers();
    byte[] sparse = sparse(registers);
    return sparse == null ? dense(registers) : sparse;
  }

  private static byte[] header(byte encoding) {
    byte[] header = Arrays.copyOf(MAGIC, HEADER_BYTES);
    header[ENCODING_OFFSET] = encoding;
    header[HEADER_BYTES - 1] = (byte) STALE;
    return header;
  }

  /** Returns null if the registers do not fit the sparse encoding. */
  private static byte @Nullable [] sparse(byte[] registers) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    text.writeBytes(header(SPARSE));
    int index = 0;
    while (index < REGISTERS) {
      int value = registers[index];
      int limit = value == 0 ? REGISTERS : Math.min(REGISTERS, index + MAX_RUN_LENGTH);
      int start = index;
      while (index < limit && registers[index] == value) {
        index++;
      }
      writeRun(text, value, index - start);
      if (value > MAX_RUN_VALUE || text.size() > MAX_SPARSE_BYTES) {
        return null;
      }
    }
    return text.toByteArray();
  }

  private static void writeRun(ByteArrayOutputStream text, int value, int length) {
    if (value > 0) {
      text.write(VALUE_RUN + (value - 1) * MAX_RUN_LENGTH + length - 1);
      return;
    }
    if (length > MAX_SHORT_ZEROS) {
      text.write(LONG_ZERO_RUN | ((length - 1) >> Byte.SIZE));
    }
    text.write(length - 1);
  }

  private static byte[] dense(byte[] registers) {
    byte[] text = Arrays.copyOf(header(DENSE), DENSE_BYTES);
    int pending = 0;
    int bits = 0;
    int position = HEADER_BYTES;
    for (byte value : registers) {
      pending |= value << bits;
      bits += REGISTER_BITS;
      if (bits >= Byte.SIZE) {
        text[position++] = (byte) pending;
        pending >>= Byte.SIZE;
        bits -= Byte.SIZE;
      }
    }
    return text;
  }

  /** Returns true if a string is an intact sketch. Redis has no other mark for a HyperLogLog. */
  public static boolean isSketch(byte[] text) {
    try {
      return hasHeader(text) && parse(text).length == REGISTERS;
    } catch (RedisException corrupt) {
      return false;
    }
  }

  private static boolean hasHeader(byte[] text) {
    return text.length >= HEADER_BYTES
        && Arrays.equals(text, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  /**
   * Returns the registers of a string.
   *
   * @throws RedisException if the string is not a sketch, or is corrupt
   */
  static byte[] parse(byte[] text) {
    if (hasHeader(text)) {
      if (text[ENCODING_OFFSET] == SPARSE) {
        return parseSparse(text);
      }
      if (text[ENCODING_OFFSET] == DENSE && text.length == DENSE_BYTES) {
        return parseDense(text);
      }
    }
    throw new RedisException("WRONGTYPE Key is not a valid HyperLogLog string value.");
  }

  private static byte[] parseDense(byte[] text) {
    byte[] registers = new byte[REGISTERS];
    int pending = 0;
    int bits = 0;
    int position = HEADER_BYTES;
    for (int index = 0; index < REGISTERS; index++) {
      if (bits < REGISTER_BITS) {
        pending |= Byte.toUnsignedInt(text[position++]) << bits;
        bits += Byte.SIZE;
      }
      registers[index] = (byte) (pending & MAX_VALUE);
      pending >>= REGISTER_BITS;
      bits -= REGISTER_BITS;
    }
    return registers;
  }

  private static byte[] parseSparse(byte[] text) {
    byte[] registers = new byte[REGISTERS];
    int index = 0;
    int position = HEADER_BYTES;
    while (position < text.length) {
      int code = Byte.toUnsignedInt(text[position++]);
      int value = 0;
      int length = code + 1;
      if (code >= VALUE_RUN) {
        value = (code - VALUE_RUN) / MAX_RUN_LENGTH + 1;
        length = code % MAX_RUN_LENGTH + 1;
      } else if (code >= LONG_ZERO_RUN) {
        requireIntact(position < text.length);
        length = ((code - LONG_ZERO_RUN) << Byte.SIZE) + Byte.toUnsignedInt(text[position++]) + 1;
      }
      requireIntact(index + length <= REGISTERS);
      Arrays.fill(registers, index, index + length, (byte) value);
      index += length;
    }
    requireIntact(index == REGISTERS);
    return registers;
  }

  private static void requireIntact(boolean condition) {
    if (!condition) {
      throw new RedisException("INVALIDOBJ Corrupted HLL object detected");
    }
  }
}
