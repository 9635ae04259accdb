package io.miso.app.transfer;

import java.util.Locale;

/** Counts the outcomes for the CRDTs of a file. */
final class ImportTally {
  long changed;
  long same;
  long expired;
  long deleted;
  long refused;

  /** The CRDTs that cannot take the whole value of the file. */
  long incomplete;

  long done() {
    return changed + same + expired + incomplete + refused;
  }

  /** Returns the summary. For a dry run it describes the planned changes. */
  String line(boolean isDryRun) {
    return String.format(
        Locale.ROOT,
        "%,d in the file: %,d %s, %,d already the same%s%s%s%s",
        done(),
        changed,
        isDryRun ? "to change" : "changed",
        same,
        some(expired, "expired"),
        some(incomplete, "incomplete"),
        some(refused, "refused"),
        deleted == 0
            ? ""
            : String.format(
                Locale.ROOT,
                "; %,d more on the node %s",
                deleted,
                isDryRun ? "to delete" : "deleted"));
  }

  private static String some(long number, String what) {
    return number == 0 ? "" : String.format(Locale.ROOT, ", %,d %s", number, what);
  }
}
