package io.miso.crdt;

/** Text that has an encoding in UTF-8. A lone surrogate has none: encoders replace it, and two values would become one. */
final class WellFormed {

  private WellFormed() {}

  /**
   * @throws IllegalArgumentException if a surrogate stands alone
   */
  static void require(String text) {
    // The JIT compiler removes the first loop for Latin-1 strings, if its bound is a local.
    int length = text.length();
    int plain = 0;
    while (plain < length && text.charAt(plain) < Character.MIN_SURROGATE) {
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
