package io.miso.app.terminal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.AttributedString;
import org.jline.utils.Curses;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;
import org.jline.utils.NonBlockingReader;

/** A full-screen terminal view. Closing it restores the previous content. */
public final class Screen implements AutoCloseable {
  private static final int CTRL_C = 3;

  private final Terminal terminal;
  private final Display display;

  /**
   * Written directly, because the library closes its terminal itself when a signal ends the
   * process.
   */
  private final String restoring;

  private final AtomicBoolean isClosed = new AtomicBoolean();

  private Screen(Terminal terminal) {
    this.terminal = terminal;
    this.display = new Display(terminal, true);
    this.restoring = Curses.tputs(terminal.getStringCapability(Capability.cursor_visible))
        + Curses.tputs(terminal.getStringCapability(Capability.exit_ca_mode));
    terminal.enterRawMode();
    // Reads Ctrl-C as a key, so that the terminal is restored before the process exits.
    Attributes attributes = terminal.getAttributes();
    attributes.setLocalFlag(LocalFlag.ISIG, false);
    terminal.setAttributes(attributes);
    terminal.puts(Capability.enter_ca_mode);
    terminal.puts(Capability.cursor_invisible);
    terminal.flush();
  }

  /** Opens the screen. Returns empty if the input or output is not a capable terminal. */
  public static Optional<Screen> open() {
    if (!Boolean.getBoolean("miso.terminal")) {
      return Optional.empty();
    }
    try {
      // Without native code, which would have to be unpacked into a file first.
      Terminal terminal = TerminalBuilder.builder()
          .system(true)
          .provider("exec")
          .graphemeCluster(false)
          .dumb(true)
          .build();
      if (terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
        terminal.close();
        return Optional.empty();
      }
      return Optional.of(new Screen(terminal));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use the terminal", e);
    }
  }

  /** Shows a page. Lines that do not fit are omitted, and the last line gives their number. */
  public void show(List<String> page) {
    Size size = terminal.getSize();
    int rows = Math.max(1, size.getRows());
    int columns = Math.max(1, size.getColumns());
    List<String> lines = new ArrayList<>(page);
    if (lines.size() > rows) {
      lines = new ArrayList<>(page.subList(0, rows - 1));
      lines.add("... " + (page.size() - rows + 1) + " more");
    }
    display.resize(size);
    display.update(
        lines.stream()
            .map(line -> new AttributedString(line).columnSubSequence(0, columns))
            .toList(),
        -1);
  }

  /** Waits for a key, and returns whether the user wants to quit. */
  public boolean awaitLeaving(Duration limit) {
    try {
      int key = terminal.reader().read(limit.toMillis());
      return key == 'q' || key == 'Q' || key == CTRL_C || key == NonBlockingReader.EOF;
    } catch (IOException e) {
      return true; // the terminal is gone
    }
  }

  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    System.out.print(restoring);
    System.out.flush();
    try {
      terminal.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use the terminal", e);
    }
  }
}
