package io.miso.node.recovery.aside;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Consecutive lines of an {@link ExportFile}.
 *
 * @param fileBytes the size of the file when it was read
 * @param lines the selected, intact lines by their numbers, which start at 1
 * @param damage a message for each damaged line
 * @param last the number of the page's last line
 * @param hasMore true if the file has further lines
 */
record FilePage(
    Path file,
    long fileBytes,
    Map<Long, ExportLine> lines,
    List<String> damage,
    long last,
    boolean hasMore) {
  private static final int MAX_LINES = 1_000;
  private static final int MAX_BYTES = 2 << 20;

  /** Reads the page after a line. A file that cannot be read counts as damage, so that it does not block the other files. */
  static FilePage read(Path file, long after, Selection selection) {
    try (RawLines raw = new RawLines(file)) {
      return read(file, raw, raw.skip(after), selection);
    } catch (IOException e) {
      return new FilePage(
          file,
          0,
          Map.of(),
          List.of("cannot read " + file + ": " + e + ". Check its permissions and the disk"),
          after,
          false);
    }
  }

  private static FilePage read(Path file, RawLines raw, long after, Selection selection)
      throws IOException {
    long fileBytes = Files.size(file);
    Map<Long, ExportLine> lines = new LinkedHashMap<>();
    List<String> damage = new ArrayList<>();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    long number = after;
    long bytes = 0;
    while (number - after < MAX_LINES && bytes < MAX_BYTES && raw.copyNext(line)) {
      number++;
      bytes += line.size();
      try {
        long current = number;
        ExportLine.parse(line.toByteArray(), selection)
            .ifPresent(parsed -> lines.put(current, parsed));
      } catch (IOException e) {
        damage.add("line " + number + " of " + file + " is damaged: " + e.getMessage()
            + ". It stays in the file; repair or delete it there");
      }
      line.reset();
    }
    return new FilePage(file, fileBytes, lines, damage, number, raw.skip(1) > 0);
  }

  boolean isEmpty() {
    return lines.isEmpty() && damage.isEmpty();
  }

  /** Removes some of these lines from the file atomically, and deletes the file with its last line. */
  void remove(Set<Long> numbers) throws IOException {
    if (Files.size(file) != fileBytes) {
      throw new IOException("another process has changed " + file);
    }
    if (!hasMore && numbers.size() == last) {
      ExportFile.delete(file);
      return;
    }
    ExportFile.replace(file, out -> {
      try (RawLines raw = new RawLines(file)) {
        long number = 1;
        while (raw.copyNext(numbers.contains(number) ? OutputStream.nullOutputStream() : out)) {
          number++;
        }
      }
    });
  }
}
