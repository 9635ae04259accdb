package io.miso.app.terminal;

import java.io.PrintStream;
import java.util.Locale;

/** A progress line that is updated in place on a terminal, and permanent notes for the user. */
public final class ProgressLine {
  private static final int STEPS = 200;

  private final PrintStream out;
  private final boolean isTerminal;
  private long shown = -1;
  private boolean isOpen;

  /**
   * Creates a progress line without printing anything.
   *
   * @param isTerminal whether the output is a terminal; otherwise only notes are printed
   */
  public ProgressLine(PrintStream out, boolean isTerminal) {
    this.out = out;
    this.isTerminal = isTerminal;
  }

  /** Returns a progress line on standard error. The launcher detects whether that is a terminal. */
  public static ProgressLine ofProcess() {
    return new ProgressLine(System.err, Boolean.getBoolean("miso.terminal.error"));
  }

  /** Shows the progress. */
  public void count(String what, long done, long all) {
    long step = all == 0 ? 0 : done * STEPS / all;
    if (isTerminal && (step != shown || done == all)) {
      shown = step;
      out.print(String.format(Locale.ROOT, "\r%s %,d of %,d", Printable.of(what), done, all));
      out.flush();
      isOpen = true;
    }
  }

  /** Prints a permanent line. */
  public void note(String text) {
    end();
    out.println("miso: " + Printable.of(text));
  }

  /** Ends the progress line, leaving its last count visible. */
  public void end() {
    if (isOpen) {
      out.println();
      isOpen = false;
    }
    shown = -1;
  }
}
