package io.miso.app.export;

import io.miso.app.export.LineReading.Malformed;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a whole file before anything is applied, and checks for errors that span several lines. */
public final class ImportCheck {
  private final boolean isExact;
  private final Map<String, Long> names = new HashMap<>();
  private final Set<String> objects = new HashSet<>();
  private @Nullable ExportedValue last;
  private long count;

  private ImportCheck(boolean isExact) {
    this.isExact = isExact;
  }

  /**
   * Validates the file and counts its CRDTs.
   *
   * @param isExact whether the import removes an object's other data, so that the object's lines
   *     must be adjacent
   * @throws Malformed with the first invalid line
   */
  public static long count(ExportReader reader, boolean isExact) throws IOException {
    ImportCheck check = new ImportCheck(isExact);
    ExportedValue crdt = reader.next();
    while (crdt != null) {
      check.look(crdt);
      crdt = reader.next();
    }
    if (isExact && reader.incompleteLine().isPresent()) {
      throw new Malformed(
          reader.incompleteLine().getAsLong(),
          "the export is incomplete, so --exact could delete the data that it omits. Nothing was changed."
              + " Import it without --exact, or use a complete export");
    }
    return check.count;
  }

  private void look(ExportedValue crdt) throws Malformed {
    if (last == null || !crdt.isOfObject(last)) {
      names.clear();
      if (isExact && !objects.add(crdt.function().length() + crdt.function() + crdt.object())) {
        throw new Malformed(
            crdt.line(),
            "object '" + crdt.object() + "' of '" + crdt.function()
                + "' also has lines earlier in the file. With --exact, the lines of an object must be adjacent");
      }
    }
    Long before = names.putIfAbsent(crdt.name(), crdt.line());
    if (before != null) {
      throw new Malformed(
          crdt.line(),
          "duplicate name '" + crdt.name() + "': the same object has it on line " + before
              + ". Remove one of the two lines");
    }
    last = crdt;
    count++;
  }
}
