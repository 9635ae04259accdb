package io.miso.sdk;

/**
 * Validates the names of functions, objects and CRDTs for the SDK's transports. A name must be
 * well-formed Unicode, because encoding would otherwise alter it. It must not be empty, because the
 * empty string has a special meaning in the protocol.
 */
public final class Names {

  private Names() {}

  /**
   * Returns the name if it is valid.
   *
   * @throws MisoException.InvalidRequest if the name is empty or is not well-formed Unicode
   */
  public static String require(String field, String name) {
    if (name.isEmpty()) {
      throw new MisoException.InvalidRequest(field, field + ": must not be empty");
    }
    return requireWellFormed(field, name);
  }

  /**
   * Returns the string if it is well-formed Unicode.
   *
   * @throws MisoException.InvalidRequest if the string contains a lone surrogate
   */
  public static String requireWellFormed(String field, String text) {
    // The JIT compiler removes the first loop for Latin-1 strings, if its bound is a local.
    // With charAt it does not, once any code in the JVM has called that on a few other strings.
    int length = text.length();
    int plain = 0;
    while (plain < length && text.codePointBefore(plain + 1) < Character.MIN_SURROGATE) {
      plain++;
    }
    for (int i = plain; i < length; i++) {
      if (Character.isSurrogate(text.charAt(i)) && !isPaired(text, i)) {
        throw new MisoException.InvalidRequest(
            field, field + ": contains a lone surrogate, which cannot be encoded as UTF-8");
      }
    }
    return text;
  }

  private static boolean isPaired(String text, int index) {
    int high = Character.isHighSurrogate(text.charAt(index)) ? index : index - 1;
    return high >= 0
        && high + 1 < text.length()
        && Character.isSurrogatePair(text.charAt(high), text.charAt(high + 1));
  }
}
