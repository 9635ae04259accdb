package io.miso.bench.report;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Fills the placeholders of a template with figures from the stored results. bench/README.md describes their syntax. */
final class Quotes {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(.*?)}}");
  private static final Pattern FIGURE = Pattern.compile("([\\d,.]+)( \\(.*\\))?");

  private final Path folder;

  /** @param folder has the file {@code NAME.json} of each experiment */
  Quotes(Path folder) {
    this.folder = folder;
  }

  /** @throws IllegalArgumentException if the results have no figure for a placeholder */
  String fill(String template) {
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(placeholder -> Matcher.quoteReplacement(quote(placeholder.group(1))));
  }

  private String quote(String placeholder) {
    List<String> parts =
        Stream.of(placeholder.split("\\|", -1)).map(String::strip).toList();
    if (parts.size() < 2 || parts.size() > 4) {
      throw new IllegalArgumentException("{{" + placeholder + "}} must have two to four parts");
    }
    JsonObject results = read(parts.get(0));
    Pattern row = Pattern.compile(Stream.of(parts.get(1).split("\\*", -1))
        .map(Pattern::quote)
        .collect(Collectors.joining(".*")));
    List<String> cells =
        parts.size() == 2 ? measurements(results, row) : cells(results, row, parts.get(2));
    int position = parts.size() == 4 ? Integer.parseInt(parts.get(3)) - 1 : 0;
    List<String> figures = cells.stream()
        .map(cell -> median(cell, position, placeholder))
        .distinct()
        .sorted(Comparator.comparingDouble(figure -> Double.parseDouble(figure.replace(",", ""))))
        .toList();
    if (figures.isEmpty()) {
      throw new IllegalArgumentException("the results have no figure for {{" + placeholder + "}}");
    }
    return figures.size() == 1
        ? figures.get(0)
        : figures.get(0) + " to " + figures.get(figures.size() - 1);
  }

  private JsonObject read(String experiment) {
    try {
      return JsonParser.parseString(Files.readString(folder.resolve(experiment + ".json")))
          .getAsJsonObject();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the results of " + experiment, e);
    }
  }

  private static List<String> measurements(JsonObject results, Pattern name) {
    return results.getAsJsonArray("targets").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(target -> name.matcher(target.get("what").getAsString()).matches())
        .map(target -> target.get("reached").getAsString())
        .toList();
  }

  /** Searches up to the first table with a match. A row's name is its first cell, or its first two. */
  private static List<String> cells(JsonObject results, Pattern name, String heading) {
    List<String> found = new ArrayList<>();
    for (JsonElement table : results.getAsJsonArray("tables")) {
      int column = texts(table.getAsJsonObject().get("head")).indexOf(heading);
      for (JsonElement each : table.getAsJsonObject().getAsJsonArray("rows")) {
        List<String> row = texts(each);
        if (column >= 0
            && (name.matcher(row.get(0)).matches()
                || (column > 1 && name.matcher(row.get(0) + "; " + row.get(1)).matches()))) {
          found.add(row.get(column));
        }
      }
      if (!found.isEmpty()) {
        break;
      }
    }
    return found;
  }

  private static List<String> texts(JsonElement array) {
    return array.getAsJsonArray().asList().stream()
        .map(JsonElement::getAsString)
        .toList();
  }

  /** Returns one of the figures in a cell such as {@code 3.5 (3.1 to 3.9) / 7}, without its quartiles. */
  private static String median(String cell, int position, String placeholder) {
    String[] figures = cell.split(" / ", -1);
    Matcher figure = FIGURE.matcher(position < figures.length ? figures[position] : "");
    if (!figure.matches()) {
      throw new IllegalArgumentException("{{" + placeholder + "}} is no figure, but " + cell);
    }
    return figure.group(1);
  }
}
