package io.miso.redis.resp;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reply in the types of RESP3. The writer converts it for a RESP2 client as Redis does. Strings contain one byte per character (ISO 8859-1), so
 * they can quote a client's bytes. Nobody may modify an array or list that is part of a reply.
 */
@SuppressWarnings("ArrayRecordComponent") // Bulk defines its equality, and copies would be slow
public sealed interface Reply {

  Reply OK = new Status("OK");
  Reply NULL = new Null(false);
  Reply NULL_ARRAY = new Null(true);
  Reply EMPTY_ARRAY = new Array(List.of());
  Reply ZERO = new Int(0);
  Reply ONE = new Int(1);

  /** A simple string. */
  record Status(String text) implements Reply {}

  /** An error, whose text starts with a code such as {@code ERR}. */
  record Failure(String text) implements Reply {}

  /** An integer. */
  record Int(long value) implements Reply {}

  /** A bulk string. */
  record Bulk(byte[] bytes) implements Reply {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Bulk that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
      return '"' + new String(bytes, StandardCharsets.ISO_8859_1) + '"';
    }
  }

  /**
   * A bulk string whose bytes are copied only when they are written, so that a reply does not double the memory of its values.
   *
   * @param size the approximate number of bytes
   */
  record LazyBulk(long size, Supplier<byte[]> bytes) implements Reply {}

  /** A missing value. RESP2 distinguishes a missing string from a missing array. */
  record Null(boolean isArray) implements Reply {}

  /** A floating-point number; a bulk string in RESP2. */
  record Real(double value) implements Reply {}

  /** A boolean; 0 or 1 in RESP2. */
  record Bool(boolean value) implements Reply {}

  /** An integer of any size; a bulk string in RESP2. */
  record BigNumber(String digits) implements Reply {}

  /** Text with a format of three letters, such as {@code txt}; a bulk string in RESP2. */
  record Verbatim(String format, String text) implements Reply {}

  /** An array. */
  record Array(List<? extends Reply> elements) implements Reply {}

  /** A set; an array in RESP2. */
  record Members(List<? extends Reply> elements) implements Reply {}

  /** A map, as alternating keys and values; an array in RESP2. */
  record Entries(List<? extends Reply> keysAndValues) implements Reply {}

  /** An array of pairs, such as members with scores, as alternating elements. It is flat in RESP2, and nested in RESP3. */
  record Pairs(List<? extends Reply> elements) implements Reply {}

  /** A message that no command has requested; an array in RESP2. */
  record Push(List<? extends Reply> elements) implements Reply {}

  /** Any number of replies to one command, as for {@code SUBSCRIBE}. */
  record Several(List<? extends Reply> replies) implements Reply {}

  static Reply of(long value) {
    return new Int(value);
  }

  /** Returns the integer 1 or 0. */
  static Reply of(boolean value) {
    return value ? ONE : ZERO;
  }

  /** Returns a bulk string, or {@link #NULL}. */
  static Reply bulk(byte @Nullable [] bytes) {
    return bytes == null ? NULL : new Bulk(bytes);
  }

  /** Returns a bulk string with one byte per character. */
  static Reply text(String text) {
    return new Bulk(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  static Reply array(Reply... elements) {
    return new Array(List.of(elements));
  }
}
