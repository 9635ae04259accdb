package io.miso.redis.keyspace;

import io.miso.node.engine.types.ByteStrings;
import io.miso.node.operation.KeyNames;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A Redis key, as the {@linkplain KeyNames name} of its CRDT. */
public record Key(String name) implements Comparable<Key> {

  /** See {@link KeyNames#ESCAPE}. */
  public static final String ESCAPE = KeyNames.ESCAPE;

  public static Key of(byte[] bytes) {
    String text = ByteStrings.utf8(bytes);
    return new Key(
        text == null || text.isEmpty() || text.startsWith(ESCAPE) ? KeyNames.escaped(bytes) : text);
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
    return KeyNames.bytes(name);
  }
}
