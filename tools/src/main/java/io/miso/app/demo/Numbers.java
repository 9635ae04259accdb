package io.miso.app.demo;

import io.miso.app.terminal.UserFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Generates or reads the demo's integers. The text format is one decimal integer of up to 64 bits
 * per line.
 */
final class Numbers {
  private static final long SEED = 20_240_613;
  private static final int SHOWN_CHARACTERS = 40;

  private Numbers() {}

  /** Integers over the whole range of 32 bits, the same in every run. */
  static long[] generate(int count) {
    SplittableRandom random = new SplittableRandom(SEED);
    long[] numbers = new long[count];
    Arrays.setAll(numbers, i -> random.nextInt());
    return numbers;
  }

  /**
   * Reads a file.
   *
   * @throws UserFailure if it cannot be read, or a line is not an integer; the message names the
   *     line
   */
  static long[] read(Path file) {
    try (BufferedReader reader = TextFile.open(file)) {
      return read(reader, file.toString());
    } catch (NoSuchFileException e) {
      throw new UserFailure(
          file + " does not exist; --input takes a file with one integer per line", e);
    } catch (IOException e) {
      throw new UserFailure("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Reads all lines, ignoring the trailing blank lines that editors and spreadsheets add.
   *
   * @param source the input's name in error messages
   */
  static long[] read(BufferedReader reader, String source) throws IOException {
    long[] numbers = new long[1024];
    int count = 0;
    int blankLines = 0;
    for (String line = reader.readLine(); line != null; line = reader.readLine()) {
      if (line.isBlank()) {
        blankLines++;
        continue;
      }
      if (blankLines > 0) {
        throw new UserFailure(source + ", line " + (count + 1)
            + " is blank; blank lines are allowed only at the end");
      }
      if (count == numbers.length) {
        numbers = Arrays.copyOf(numbers, count * 2);
      }
      numbers[count] = parse(line, count + 1, source);
      count++;
    }
    if (count == 0) {
      throw new UserFailure(source + " is empty; it must hold one integer per line");
    }
    return Arrays.copyOf(numbers, count);
  }

  private static long parse(String line, int lineNumber, String source) {
    try {
      return Long.parseLong(unquoted(line.strip()));
    } catch (NumberFormatException e) {
      String shown =
          line.length() <= SHOWN_CHARACTERS ? line : line.substring(0, SHOWN_CHARACTERS) + "...";
      throw new UserFailure(
          source + ", line " + lineNumber + ": '" + shown + "' is not a 64-bit integer", e);
    }
  }

  /** Spreadsheets may put every cell in quotes. */
  private static String unquoted(String cell) {
    return cell.length() > 2 && cell.startsWith("\"") && cell.endsWith("\"")
        ? cell.substring(1, cell.length() - 1)
        : cell;
  }

  /** The text form. */
  static String text(long[] numbers) {
    return Arrays.stream(numbers).mapToObj(Long::toString).collect(Collectors.joining("\n"));
  }
}
