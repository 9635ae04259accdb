package io.miso.redis.rdb;

import io.miso.redis.resp.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Decodes one value. It holds one string or one compact sequence at a time. */
final class RdbReader {

  private final Input in;
  private final LongPredicate fits;
  private final ValueVisitor visitor;

  /** @param fits decides whether a string of some length may be read into memory */
  RdbReader(Input in, LongPredicate fits, ValueVisitor visitor) {
    this.in = in;
    this.fits = fits;
    this.visitor = visitor;
  }

  /** Does not {@linkplain ValueVisitor#end end} the value, because a file can have further parts behind it. */
  void read(Encoding encoding) {
    switch (encoding) {
      case STRING -> element(string());
      case LIST, SET -> in.repeat(() -> element(string()));
      case HASH -> in.repeat(() -> visitor.field(string(), string(), ValueVisitor.PERMANENT));
      case SORTED_SET -> in.repeat(() -> member(string(), score()));
      case INTEGER_SET -> readIntegerSet();
      case SET_LISTPACK -> unpack(Listpack::new, this::element);
      case LIST_ZIPLISTS -> in.repeat(() -> unpack(Ziplist::new, this::element));
      case LIST_LISTPACKS -> in.repeat(this::readListNode);
      case HASH_ZIPLIST -> unpack(Ziplist::new, this::field);
      case HASH_LISTPACK -> unpack(Listpack::new, this::field);
      case SORTED_SET_ZIPLIST -> unpack(Ziplist::new, this::member);
      case SORTED_SET_LISTPACK -> unpack(Listpack::new, this::member);
      case VALKEY_HASH_WITH_TTLS -> in.repeat(this::readValkeyField);
      case HASH_WITH_TTLS -> readHashWithTtls();
      case HASH_LISTPACK_WITH_TTLS -> readListpackWithTtls();
      case STREAM,
          STREAM_WITH_COUNTERS,
          STREAM_WITH_ACTIVE_TIMES,
          STREAM_WITH_PRODUCERS,
          STREAM_WITH_RELEASED_ENTRIES ->
        new StreamReader(in, encoding, this::stringIfFits, visitor).read();
      case MODULE -> noSuchType(ForeignValues.skipModuleValue(in));
      case ARRAY -> {
        ForeignValues.skipArray(in);
        noSuchType("array");
      }
    }
  }

  private void noSuchType(String name) {
    visitor.unsupported("MISO has no type '" + name + "'");
  }

  private void readIntegerSet() {
    byte[] bytes = stringIfFits();
    if (bytes == null) {
      return;
    }
    Input set = new Input(bytes);
    long width = set.signed(Integer.BYTES);
    if (width != Short.BYTES && width != Integer.BYTES && width != Long.BYTES) {
      throw RdbException.damaged("a set of integers has an unknown width");
    }
    for (long left = set.signed(Integer.BYTES); left > 0; left--) {
      element(Numbers.bytes(set.signed((int) width)));
    }
  }

  private void readListNode() {
    switch (in.next()) {
      case Format.PLAIN_NODE -> element(string());
      case Format.PACKED_NODE -> unpack(Listpack::new, this::element);
      default -> throw RdbException.damaged("a list has an unknown kind of node");
    }
  }

  private void readValkeyField() {
    visitor.field(string(), string(), expiryTime(in.signed(Long.BYTES), Format.VALKEY_NO_TTL, 0));
  }

  /** Both encodings of Redis start with the earliest expiry time. Here, a field has its distance from that time, plus one. */
  private void readHashWithTtls() {
    long earliestMs = in.signed(Long.BYTES);
    in.repeat(() -> {
      long expiryMs = expiryTime(in.number(), Format.REDIS_NO_TTL, earliestMs - 1);
      visitor.field(string(), string(), expiryMs);
    });
  }

  private void readListpackWithTtls() {
    in.skip(Long.BYTES);
    unpack(
        Listpack::new,
        packed -> visitor.field(
            packed.next(), packed.next(), expiryTime(packed.nextNumber(), Format.REDIS_NO_TTL, 0)));
  }

  /** @param none the stored number of a field without a TTL */
  private static long expiryTime(long stored, long none, long baseMs) {
    if (stored == none) {
      return ValueVisitor.PERMANENT;
    }
    if (stored < 0 || baseMs + stored < 0) {
      throw RdbException.damaged("a field's expiry time is out of range");
    }
    return Math.min(baseMs + stored, ValueVisitor.PERMANENT - 1);
  }

  /** Reads a compact sequence, and repeats a step until that has consumed it. */
  private void unpack(Function<byte[], PackedStrings> format, Consumer<PackedStrings> step) {
    byte[] bytes = stringIfFits();
    if (bytes != null) {
      PackedStrings packed = format.apply(bytes);
      while (packed.hasNext()) {
        step.accept(packed);
      }
    }
  }

  private void element(PackedStrings packed) {
    element(packed.next());
  }

  private void element(byte[] string) {
    visitor.element(List.of(string));
  }

  private void field(PackedStrings packed) {
    visitor.field(packed.next(), packed.next(), ValueVisitor.PERMANENT);
  }

  private void member(PackedStrings packed) {
    member(packed.next(), packed.next());
  }

  private void member(byte[] name, byte[] score) {
    requireScore(Numbers.parseDouble(score));
    visitor.element(List.of(name, score));
  }

  private byte[] score() {
    double score = Double.longBitsToDouble(in.signed(Double.BYTES));
    requireScore(score);
    return Numbers.format(score).getBytes(StandardCharsets.ISO_8859_1);
  }

  private static void requireScore(double score) {
    if (Double.isNaN(score)) {
      throw RdbException.damaged("a score is not a number");
    }
  }

  /** Returns an empty string in place of one that is too long. The visitor then knows that the parts are meaningless. */
  private byte[] string() {
    byte[] string = stringIfFits();
    return string == null ? new byte[0] : string;
  }

  private byte @Nullable [] stringIfFits() {
    byte[] string = RdbStrings.read(in, fits);
    if (string == null) {
      visitor.unsupported("it has a string of more than " + RdbValue.MAX_BYTES + " bytes");
    }
    return string;
  }
}
