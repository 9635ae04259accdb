package io.miso.redis.rdb;

/** Skips the data for which MISO has no type: that of modules, and the arrays of Redis 8.8. */
final class ForeignValues {

  // A module's id has nine letters from this alphabet, and then a version.
  private static final String ALPHABET =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  private static final int LETTERS = 9;
  private static final int BITS_PER_LETTER = 6;

  // The tags of a module's items.
  private static final int END = 0;
  private static final int SIGNED = 1;
  private static final int UNSIGNED = 2;
  private static final int FLOAT = 3;
  private static final int DOUBLE = 4;
  private static final int STRING = 5;

  // The tags of an array's elements.
  private static final int ARRAY_STRING = 0;
  private static final int ARRAY_INTEGER = 1;
  private static final int ARRAY_DOUBLE = 2;
  private static final int ARRAY_SHORT_STRING = 3;

  private ForeignValues() {}

  /** Skips a module's id and items. Returns the name of its type, as {@code TYPE} shows it. */
  static String skipModuleValue(Input in) {
    long id = in.number();
    skipModuleItems(in);
    StringBuilder name = new StringBuilder();
    for (int i = 1; i <= LETTERS; i++) {
      long letter = id >>> (Long.SIZE - i * BITS_PER_LETTER);
      name.append(ALPHABET.charAt((int) (letter % ALPHABET.length())));
    }
    return name.toString();
  }

  /** Skips the data that modules have attached to a key. */
  static void skipKeyMetadata(Input in) {
    in.repeat(() -> {
      in.skip(Integer.BYTES);
      skipModuleItems(in);
    });
  }

  private static void skipModuleItems(Input in) {
    for (int tag = in.next(); tag != END; tag = in.next()) {
      switch (tag) {
        case SIGNED, UNSIGNED -> in.skipNumbers(1);
        case FLOAT -> in.skip(Float.BYTES);
        case DOUBLE -> in.skip(Double.BYTES);
        case STRING -> RdbStrings.skip(in);
        default -> throw RdbException.damaged("a module's data has an unknown tag");
      }
    }
  }

  /** Skips the size, an optional position for insertions, and each element with its index. */
  static void skipArray(Input in) {
    long size = in.length();
    in.skipNumbers(in.number() == 0 ? 0 : 1);
    for (long i = 0; i < size; i++) {
      in.skipNumbers(1);
      switch (in.next()) {
        case ARRAY_STRING, ARRAY_SHORT_STRING -> RdbStrings.skip(in);
        case ARRAY_INTEGER, ARRAY_DOUBLE -> in.skip(Long.BYTES);
        default -> throw RdbException.damaged("an array's element has an unknown tag");
      }
    }
  }
}
