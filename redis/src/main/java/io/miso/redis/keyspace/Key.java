package io.miso.redis.keyspace;

import java.nio.charset.StandardCharsets;

/**
 * A Redis key, as the name of its CRDT. A UTF-8 key is its own name. The empty key, a key that is not UTF-8, and a key that starts with
 * {@link #ESCAPE} are named by that character and then one character per byte.
 */
public record Key(String name) {

  /** A Unicode noncharacter, which ordinary text does not contain. */
  public static final String ESCAPE = "\uFDD0";

  public static Key of(byte[] bytes) {
    String text = Values.utf8(bytes);
    return new Key(
        text == null || text.isEmpty() || text.startsWith(ESCAPE)
            ? ESCAPE + new String(bytes, StandardCharsets.ISO_8859_1)
            : text);
  }

  public byte[] bytes() {
    return name.startsWith(ESCAPE)
        ? name.substring(1).getBytes(StandardCharsets.ISO_8859_1)
        : name.getBytes(StandardCharsets.UTF_8);
  }
}
