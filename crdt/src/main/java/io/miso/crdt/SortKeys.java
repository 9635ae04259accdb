package io.miso.crdt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import org.jspecify.annotations.Nullable;

/** Encodes values so that their bytes sort as they do. No encoding is a prefix of another. Indexes store these keys, so they must never change. */
final class SortKeys {
  private static final int END = 0;
  private static final int ESCAPE = 1;

  private static final int NULL = 1;
  private static final int FALSE = 2;
  private static final int TRUE = 3;
  private static final int NUMBER = 4;
  private static final int TEXT = 5;
  private static final int BYTES = 6;
  private static final int ARRAY = 7;
  private static final int OBJECT = 8;

  // The first bytes of the other keys in a secondary index.
  static final int SCORE = 16;
  static final int RESET = 17;
  static final int EXPIRY = 18;

  /** Makes the distance between a long and the nearest double positive. */
  private static final int ROUNDING_BIAS = 0x8000;

  private static final int USUAL_ESCAPES = 16;

  private SortKeys() {}

  /** Returns the key for the canonical order. */
  static byte[] of(Value value) {
    return write(new ByteWriter(expectedBytes(value)), value).toArray();
  }

  private static int expectedBytes(Value value) {
    return value instanceof Value.Text text
        ? text.value().length() + 2
        : (int) value.weight() + USUAL_ESCAPES;
  }

  static ByteWriter write(ByteWriter out, Value value) {
    if (value instanceof Value.Text text) {
      return writeText(out, text.value());
    }
    if (value instanceof ByteValue bytes) {
      return writeEscaped(out.putByte(BYTES), bytes.shared());
    }
    if (value instanceof Value.Whole whole) {
      double nearest = (double) whole.value();
      // 2^63 is no long, but subtracting its wrapped value gives the right distance.
      return writeNumber(
          out, nearest, whole.value() - (nearest == 0x1p63 ? Long.MIN_VALUE : (long) nearest));
    }
    if (value instanceof Value.Real real) {
      return writeNumber(out, real.value(), 0);
    }
    if (value instanceof ArrayValue array) {
      out.putByte(ARRAY);
      array.elements().forEach(element -> write(out, element));
      return out.putByte(END);
    }
    if (value instanceof ObjectValue object) {
      out.putByte(OBJECT);
      object.members().forEach((name, member) -> write(writeText(out, name), member));
      return out.putByte(END);
    }
    return out.putByte(value instanceof Value.Bool bool ? (bool.value() ? TRUE : FALSE) : NULL);
  }

  /** Writes the key for {@link ValueOrder#compareAsBytes}. */
  static ByteWriter writeAsBytes(ByteWriter out, Value value) {
    if (value instanceof Value.Text text) {
      return writeEscaped(out.putByte(TEXT), text.value().getBytes(UTF_8)).putByte(TEXT);
    }
    return value instanceof ByteValue bytes
        ? writeEscaped(out.putByte(TEXT), bytes.shared()).putByte(BYTES)
        : write(out, value);
  }

  /** Writes eight bytes in the order of {@link Double#compare}. */
  static ByteWriter writeDouble(ByteWriter out, double number) {
    long bits = Double.doubleToLongBits(number);
    return out.putFixed(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE, Long.BYTES);
  }

  static double readDouble(ByteReader in) {
    long bits = in.readFixed(Long.BYTES);
    return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
  }

  private static ByteWriter writeNumber(ByteWriter out, double nearest, long distance) {
    return writeDouble(out.putByte(NUMBER), nearest).putFixed(distance + ROUNDING_BIAS, 2);
  }

  /** Each UTF-16 unit, plus one, takes one to three bytes. Their first two bits tell how many. */
  private static ByteWriter writeText(ByteWriter out, String text) {
    out.putByte(TEXT);
    for (int i = 0; i < text.length(); i++) {
      int unit = text.charAt(i) + 1;
      if (unit < 0x80) {
        out.putByte(unit);
      } else if (unit < 0x4000) {
        out.putFixed(0x8000 | unit, 2);
      } else {
        out.putFixed(0xc00000 | unit, 3);
      }
    }
    return out.putByte(END);
  }

  private static ByteWriter writeEscaped(ByteWriter out, byte[] bytes) {
    int from = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == END || bytes[i] == ESCAPE) {
        out.putBytes(bytes, from, i).putByte(ESCAPE);
        from = i;
      }
    }
    return out.putBytes(bytes, from, bytes.length).putByte(END);
  }

  /** Reverses {@link #of} for strings and bytes. Returns null for other kinds, and for a truncated key. */
  static @Nullable Value tryRead(ByteReader in) {
    int kind = in.readByte();
    if (kind == TEXT) {
      return tryReadText(in);
    }
    byte[] bytes = kind == BYTES ? tryReadEscaped(in) : null;
    return bytes == null ? null : ByteValue.owning(bytes);
  }

  /** Like {@link #tryRead}, for {@link #writeAsBytes}. */
  static @Nullable Value tryReadAsBytes(ByteReader in) {
    byte[] bytes = in.readByte() == TEXT ? tryReadEscaped(in) : null;
    if (bytes == null || in.remaining() == 0) {
      return null;
    }
    return in.readByte() == TEXT ? Value.of(new String(bytes, UTF_8)) : ByteValue.owning(bytes);
  }

  private static @Nullable Value tryReadText(ByteReader in) {
    StringBuilder text = new StringBuilder(in.remaining());
    while (in.remaining() > 0) {
      int first = in.readByte();
      if (first == END) {
        return Value.of(text.toString());
      }
      int more = first < 0x80 ? 0 : first < 0xc0 ? 1 : 2;
      if (in.remaining() < more) {
        break;
      }
      int unit =
          more == 0 ? first : (first & 0x3f) << (Byte.SIZE * more) | (int) in.readFixed(more);
      text.append((char) (unit - 1));
    }
    return null;
  }

  private static byte @Nullable [] tryReadEscaped(ByteReader in) {
    ByteWriter bytes = new ByteWriter(in.remaining());
    while (in.remaining() > 0) {
      int next = in.readByte();
      if (next == END) {
        return bytes.toArray();
      }
      bytes.putByte(next == ESCAPE && in.remaining() > 0 ? in.readByte() : next);
    }
    return null;
  }
}
