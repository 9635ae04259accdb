package io.miso.redis.admin;

import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Builds the text of {@code INFO}. */
final class InfoText {
  private static final String UNITS = "KMGTP";

  private final StringBuilder text = new StringBuilder();

  void heading(String title) {
    text.append(text.isEmpty() ? "" : "\r\n").append("# ").append(title).append("\r\n");
  }

  InfoText add(String field, Object value) {
    text.append((field + ":" + value).replace('\r', ' ').replace('\n', ' ')).append("\r\n");
    return this;
  }

  InfoText add(String field, boolean value) {
    return add(field, value ? 1 : 0);
  }

  /** Adds a number of bytes, and the same with a unit. */
  InfoText addSize(String field, long bytes) {
    int power = Math.min(UNITS.length(), (63 - Long.numberOfLeadingZeros(bytes | 1)) / 10);
    String human = power == 0
        ? bytes + "B"
        : decimal((double) bytes / (1L << (10 * power))) + UNITS.charAt(power - 1);
    return add(field, bytes).add(field + "_human", human);
  }

  static String decimal(double value) {
    return String.format(Locale.ROOT, "%.2f", value);
  }

  /** Replaces the separators of a compound value within a name that a user or a peer has chosen. */
  static String label(String name) {
    return name.replaceAll("[,=:#]", "_");
  }

  Reply reply() {
    return new Reply.Verbatim(
        "txt",
        new String(text.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
  }
}
