package io.miso.app.console;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.miso.node.inspection.Excerpt;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Splits the excerpt of a hash or map into the rows of a table. A browser cannot parse the excerpt
 * itself, because it may be truncated, and JavaScript rounds large integers.
 */
final class EntryRows {
  private static final JsonFactory JSON = new JsonFactory();

  private EntryRows() {}

  /** Returns the complete entries, with each of their members as JSON text. */
  static List<Map<String, String>> of(Excerpt excerpt) {
    List<Map<String, String>> rows = new ArrayList<>();
    try (JsonParser parser = JSON.createParser(excerpt.text())) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.START_OBJECT) {
        rows.add(row(parser, excerpt.text()));
      }
    } catch (IOException e) {
      if (!excerpt.isCut()) {
        throw new UncheckedIOException("a complete excerpt is not valid JSON", e);
      }
    }
    return rows;
  }

  private static Map<String, String> row(JsonParser parser, String text) throws IOException {
    Map<String, String> members = new LinkedHashMap<>();
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      parser.nextToken();
      int start = (int) parser.currentTokenLocation().getCharOffset();
      parser.skipChildren().finishToken();
      members.put(name, text.substring(start, (int) parser.currentLocation().getCharOffset()));
    }
    return members;
  }
}
