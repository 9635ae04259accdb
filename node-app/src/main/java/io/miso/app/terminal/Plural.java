package io.miso.app.terminal;

import java.util.Locale;

/** Formats a count with its noun. */
public final class Plural {
  private Plural() {}

  /** Returns "1 CRDT" or "2,000 CRDTs", for nouns whose plural ends in s. */
  public static String of(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }
}
