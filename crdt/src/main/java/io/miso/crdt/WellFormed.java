package io.miso.crdt;

/**
 * Checks that text can be encoded in UTF-8. A lone surrogate cannot: encoders replace it, so two
 * values could become equal.
 */
final class WellFormed {

  private WellFormed() {}

  /** @throws IllegalArgumentException if the text has a lone surrogate */
  static void require(String text) {
    // The JIT compiler removes the first loop for Latin-1 strings, if its bound is a local.
    // With charAt it does not, once any code in the JVM has called that on a few other strings.
    int length = text.length();
    int plain = 0;
    while (plain < length && text.codePointBefore(plain + 1) < Character.MIN_SURROGATE) {
      plain++;
    }
    for (int i = plain; i < length; i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (!Character.isSupplementaryCodePoint(text.codePointAt(i))) {
          throw new IllegalArgumentException("the string has a lone surrogate at index " + i);
        }
        i++; // the second half of the pair
      }
    }
  }
}
