package io.miso.redis.keyspace;

import io.miso.node.engine.types.ByteStrings;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A Redis key, as the name of its CRDT. A UTF-8 key is its own name. The empty key, a key that is not UTF-8, and a key that starts with
 * {@link #ESCAPE} are named by that character and then one character per byte.
 */
public record Key(String name) implements Comparable<Key> {

  /** A Unicode noncharacter, which ordinary text does not contain. */
  public static final String ESCAPE = "\uFDD0";

  public static Key of(byte[] bytes) {
    String text = ByteStrings.utf8(bytes);
    return new Key(
        text == null || text.isEmpty() || text.startsWith(ESCAPE)
            ? ESCAPE + new String(bytes, StandardCharsets.ISO_8859_1)
            : text);
  }

  /** Returns prefixes of names, in the order of their code points, that together cover all keys that start with some bytes. */
  public static List<String> namePrefixes(byte[] start) {
    String bytes = new String(start, StandardCharsets.ISO_8859_1);
    String text = ByteStrings.utf8(start);
    if (text == null) {
      // The bytes may end within a character.
      text =
          bytes.substring(0, (int) bytes.chars().takeWhile(each -> each < 0x80).count());
    }
    if (text.isEmpty()) {
      return List.of("");
    }
    int order = Integer.compare(text.codePointAt(0), ESCAPE.charAt(0));
    if (order == 0) {
      return List.of(ESCAPE + bytes);
    }
    return order < 0 ? List.of(text, ESCAPE + bytes) : List.of(ESCAPE + bytes, text);
  }

  /** Compares the names. Hash tables need an order to stay fast if a client chooses keys with equal hash codes. */
  @Override
  public int compareTo(Key other) {
    return name.compareTo(other.name);
  }

  public byte[] bytes() {
    return name.startsWith(ESCAPE)
        ? name.substring(1).getBytes(StandardCharsets.ISO_8859_1)
        : name.getBytes(StandardCharsets.UTF_8);
  }
}
