package io.miso.bench.report;

import io.miso.bench.comparison.Series;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Figures for people: three digits, and of many rounds the median with the quartiles. */
public final class Table {
  private static final MathContext DIGITS = new MathContext(3);

  private final List<String> head;
  private final List<List<String>> rows = new ArrayList<>();

  Table(String... head) {
    this.head = List.of(head);
  }

  /** Takes text, numbers and {@link Series}. */
  public Table row(Object... cells) {
    rows.add(Stream.of(cells).map(Table::text).toList());
    return this;
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  String markdown() {
    return line(head) + "\n" + "|---".repeat(head.size()) + "|\n"
        + rows.stream().map(Table::line).collect(Collectors.joining("\n"));
  }

  private static String line(List<String> cells) {
    return cells.stream()
        .map(cell -> cell.replace("|", "\\|"))
        .collect(Collectors.joining(" | ", "| ", " |"));
  }

  /** A cell as it is shown. */
  public static String text(Object cell) {
    if (cell instanceof Series series) {
      return text(series.median())
          + (series.size() == 1
              ? ""
              : " (" + text(series.quantile(0.25)) + " to " + text(series.quantile(0.75)) + ")");
    }
    if (cell instanceof Double number && Double.isFinite(number)) {
      BigDecimal rounded = BigDecimal.valueOf(number).round(DIGITS).stripTrailingZeros();
      return rounded.scale() > 0 ? rounded.toPlainString() : text(rounded.longValue());
    }
    return cell instanceof Long || cell instanceof Integer
        ? String.format(Locale.ROOT, "%,d", ((Number) cell).longValue())
        : cell.toString();
  }
}
