package io.miso.app.terminal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Standard output as a command writes it: whole lines, for people or for programs, until nobody reads them any more. */
public final class Output {
  private static final Path STANDARD_OUTPUT = Path.of("/dev/fd/1");
  private static final int KIND = 0170000;
  private static final int PIPE = 0010000;
  private static final int SOCKET = 0140000;

  @Option(names = "--json", description = "Print JSON, one object per line.")
  private boolean json;

  public boolean isForPeople() {
    return !json;
  }

  /**
   * Writes the one or the other: text in the encoding of the terminal, JSON in UTF-8 whatever the locale.
   *
   * @param objects what {@link JsonLine} takes
   * @return false where whoever read it has gone, as {@code head} does once it has enough: there is no need to go on
   * @throws UserFailure where it cannot be written, as on a full disk
   */
  public boolean print(Supplier<List<String>> text, Supplier<List<?>> objects) {
    List<String> lines = json ? objects.get().stream().map(JsonLine::of).toList() : text.get();
    String all = lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    if (json) {
      byte[] bytes = all.getBytes(StandardCharsets.UTF_8);
      System.out.write(bytes, 0, bytes.length);
    } else {
      System.out.print(all);
    }
    if (!System.out.checkError()) {
      return true;
    }
    if (isPipe()) {
      return false;
    }
    throw new UserFailure("cannot write to standard output; check whether the disk is full");
  }

  /** A stream of Java does not tell why it failed. */
  private static boolean isPipe() {
    try {
      int kind = (int) Files.getAttribute(STANDARD_OUTPUT, "unix:mode") & KIND;
      return kind == PIPE || kind == SOCKET;
    } catch (IOException | UnsupportedOperationException | IllegalArgumentException unknown) {
      return false;
    }
  }
}
