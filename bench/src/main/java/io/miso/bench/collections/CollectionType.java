package io.miso.bench.collections;

import java.util.Locale;

/** The types that are stored in pages. */
enum CollectionType {
  LOG,
  LIST,
  HASH,
  SET,
  SORTED_SET;

  boolean isSequence() {
    return this == LOG || this == LIST;
  }

  /** Returns the name on the command line, which is also the collection's key. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
