package io.miso.redis.rdb;

/** Encodes a hash. Its encoding depends on whether any field has a TTL, which only the last one decides, so both are written. */
final class HashWriter extends RdbWriter {

  /** Redis stores a field's expiry time as its distance from this one, plus one. */
  private static final long REDIS_BASE_MS = 1;

  private final Dialect dialect;
  private final Spool plain;
  private final Spool timed;
  private long count;
  private boolean hasTtls;

  HashWriter(Dialect dialect, Spool plain, Spool timed) {
    this.dialect = dialect;
    this.plain = plain;
    this.timed = timed;
  }

  @Override
  public void field(byte[] name, byte[] value, long expiryMs) {
    boolean hasTtl = expiryMs != PERMANENT;
    hasTtls |= hasTtl && dialect != Dialect.PORTABLE;
    count++;
    if (!hasTtls) {
      write(new Output(plain.stream()), name, value);
    }
    Output out = new Output(timed.stream());
    if (dialect == Dialect.REDIS) {
      out.number(
          hasTtl ? Math.min(expiryMs, Format.REDIS_MAX_FIELD_EXPIRY_MS) : Format.REDIS_NO_TTL);
      write(out, name, value);
    } else if (dialect == Dialect.VALKEY) {
      write(out, name, value);
      out.littleEndian(hasTtl ? expiryMs : Format.VALKEY_NO_TTL, Long.BYTES);
    }
  }

  private static void write(Output out, byte[] name, byte[] value) {
    out.string(name);
    out.string(value);
  }

  @Override
  Encoding encoding() {
    if (!hasTtls) {
      return Encoding.HASH;
    }
    return dialect == Dialect.REDIS ? Encoding.HASH_WITH_TTLS : Encoding.VALKEY_HASH_WITH_TTLS;
  }

  @Override
  void writeTo(Output out) {
    if (encoding() == Encoding.HASH_WITH_TTLS) {
      out.littleEndian(REDIS_BASE_MS, Long.BYTES);
    }
    out.number(count);
    out.put(hasTtls ? timed : plain);
  }
}
