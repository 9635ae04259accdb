package io.miso.app.redisimport;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/** A key of the source that is being copied. */
final class SourceKey {
  static final long NO_EXPIRY = -1;

  private static final int MAX_SHOWN_CHARS = 200;

  final byte[] name;

  /** Unix time in milliseconds, or {@link #NO_EXPIRY}. */
  final long expiryMs;

  /** True if the value is one {@code SET} without options. */
  final boolean isPlainString;

  /** True once a page of the key was written. */
  boolean isStarted;

  /** True once the key was reported as not imported. */
  boolean hasFailed;

  private boolean lacksMemberTtls;

  SourceKey(byte[] name, long expiryMs, boolean isPlainString) {
    this.isPlainString = isPlainString;
    this.name = name;
    this.expiryMs = expiryMs;
  }

  /** Reports, once per key, that a member of a set or sorted set is copied without its TTL. */
  void loseMemberTtl(Consumer<String> deviations) {
    if (!lacksMemberTtls) {
      lacksMemberTtls = true;
      deviations.accept(
          "its members lack their TTLs and never expire, because MISO has TTLs only for keys and hash fields");
    }
  }

  /** Returns the name in quotes. If it is not UTF-8, bytes outside ASCII are written as {@code \xNN}. */
  @Override
  public String toString() {
    String text = new String(name, StandardCharsets.UTF_8);
    if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), name)) {
      StringBuilder escaped = new StringBuilder();
      for (byte each : name) {
        escaped.append(each < ' ' ? "\\x%02x".formatted(each) : String.valueOf((char) each));
      }
      text = escaped.toString();
    }
    return text.length() > MAX_SHOWN_CHARS
        ? "'" + text.substring(0, MAX_SHOWN_CHARS) + "...' (" + name.length + " bytes)"
        : "'" + text + "'";
  }
}
