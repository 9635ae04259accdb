package io.miso.app.terminal;

import java.util.stream.Collectors;

/** Escapes untrusted text so that it can neither break a line nor control a terminal. */
public final class Printable {
  private static final int LINE_SEPARATOR = 0x2028;
  private static final int PARAGRAPH_SEPARATOR = 0x2029;

  private Printable() {}

  /** Returns the text with control characters escaped as in JSON. */
  public static String of(String text) {
    return isPrintable(text)
        ? text
        : text.chars().mapToObj(Printable::escaped).collect(Collectors.joining());
  }

  public static boolean isPrintable(String text) {
    return text.chars().allMatch(Printable::isPrintable);
  }

  private static boolean isPrintable(int unit) {
    return !Character.isISOControl(unit)
        && unit != LINE_SEPARATOR
        && unit != PARAGRAPH_SEPARATOR
        && !turnsText(unit);
  }

  /** Bidirectional overrides and isolates can make a line read differently. */
  private static boolean turnsText(int unit) {
    return (unit >= 0x202a && unit <= 0x202e) || (unit >= 0x2066 && unit <= 0x2069);
  }

  private static String escaped(int unit) {
    return switch (unit) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> isPrintable(unit) ? String.valueOf((char) unit) : "\\u%04x".formatted(unit);
    };
  }
}
