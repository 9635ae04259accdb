package io.miso.node.operation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The names of the CRDTs in a {@linkplain ObjectKey#isDatabase database}. A UTF-8 key is its own name. The empty key, a key that is not UTF-8, and a key
 * that starts with {@link #ESCAPE} are named by that character and then one character per byte.
 */
public final class KeyNames {

  /** A Unicode noncharacter, which ordinary text does not contain. */
  public static final String ESCAPE = "\uFDD0";

  private KeyNames() {}

  /** Returns the name of a key that is not its own name. */
  public static String escaped(byte[] key) {
    return ESCAPE + new String(key, ISO_8859_1);
  }

  /** Returns the key that has a name. */
  public static byte[] bytes(String name) {
    return name.startsWith(ESCAPE) ? name.substring(1).getBytes(ISO_8859_1) : name.getBytes(UTF_8);
  }

  /** Returns the key as text, with a replacement for bytes that are not UTF-8. */
  public static String text(String name) {
    return name.startsWith(ESCAPE) ? new String(bytes(name), UTF_8) : name;
  }
}
