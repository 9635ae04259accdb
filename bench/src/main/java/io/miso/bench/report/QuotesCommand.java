package io.miso.bench.report;

import java.io.IOException;
import java.nio.file.Path;

/** Runs {@code ./miso bench quotes}. */
public final class QuotesCommand {
  private QuotesCommand() {}

  /** Takes the folder of the manual. */
  public static void main(String[] arguments) throws IOException {
    new Documents(Path.of(arguments[0])).writeQuotes();
  }
}
