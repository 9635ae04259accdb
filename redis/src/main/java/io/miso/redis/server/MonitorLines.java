package io.miso.redis.server;

import io.miso.redis.command.Command;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The output of {@code MONITOR} for one run, which is sent after its commit. */
final class MonitorLines {

  /** A longer argument is shortened, so that a large value does not disconnect the monitors. */
  static final int MAX_ARGUMENT_BYTES = 64 * 1024;

  private static final String ESCAPED = "\\\"\n\r\t\7\b";
  private static final String ESCAPES = "\\\"nrtab";

  /** The estimated heap usage of a line in addition to its text. */
  private static final int LINE_BYTES = 64;

  private final List<Reply> lines = new ArrayList<>();
  private long spareBytes;

  /** @param maxBytes the size of a client's output buffer */
  MonitorLines(long maxBytes) {
    this.spareBytes = maxBytes;
  }

  /** @param origin the client's address, or {@code lua} */
  void add(long nowMs, int database, String origin, Command command, byte[][] args) {
    StringBuilder line = new StringBuilder(String.format(
        Locale.ROOT, "%d.%03d000 [%d %s]", nowMs / 1000, nowMs % 1000, database, origin));
    for (int i = 0; i < args.length && line.length() <= spareBytes; i++) {
      line.append(" \"");
      if (command.isSecret(i)) {
        line.append("(redacted)");
      } else {
        escape(args[i], line);
      }
      line.append('"');
    }
    spareBytes -= LINE_BYTES + line.length();
    if (spareBytes >= 0) {
      lines.add(new Reply.Status(line.toString()));
    }
  }

  private static void escape(byte[] argument, StringBuilder line) {
    int shown = Math.min(argument.length, MAX_ARGUMENT_BYTES);
    for (int i = 0; i < shown; i++) {
      byte each = argument[i];
      int escape = ESCAPED.indexOf(each);
      if (escape >= 0) {
        line.append('\\').append(ESCAPES.charAt(escape));
      } else if (each >= ' ' && each <= '~') {
        line.append((char) each);
      } else {
        line.append("\\x").append(HexFormat.of().toHexDigits(each));
      }
    }
    if (shown < argument.length) {
      line.append("... (").append(argument.length - shown).append(" more bytes)");
    }
  }

  /** Sends the lines. If they exceed an output buffer, the monitors are disconnected, so that none misses a line unnoticed. */
  void sendTo(Set<Session> monitors) {
    for (Session monitor : monitors) {
      if (spareBytes < 0) {
        monitor.connection.evict();
      } else {
        lines.forEach(monitor::push);
      }
    }
  }
}
