package io.miso.app.terminal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** A command's standard output: whole lines of text or JSON, until the reader closes it. */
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
   * Prints either text in the terminal's encoding, or JSON in UTF-8 regardless of the locale.
   *
   * @param objects values that {@link JsonLine} accepts
   * @return false if the reader has closed the pipe, as {@code head} does, so the command can stop
   * @throws UserFailure if the output cannot be written, for example on a full disk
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

  /** Infers a closed pipe from the file type, because a {@code PrintStream} hides why it failed. */
  private static boolean isPipe() {
    try {
      int kind = (int) Files.getAttribute(STANDARD_OUTPUT, "unix:mode") & KIND;
      return kind == PIPE || kind == SOCKET;
    } catch (IOException | UnsupportedOperationException | IllegalArgumentException unknown) {
      return false;
    }
  }
}
