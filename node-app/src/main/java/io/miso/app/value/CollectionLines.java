package io.miso.app.value;

import io.miso.app.terminal.JsonLine;
import io.miso.app.terminal.Table;
import io.miso.app.value.ElementWord.Kinds;
import io.miso.sdk.Element;
import io.miso.sdk.LogEntry;
import io.miso.sdk.Page;
import io.miso.sdk.ScoredMember;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the items of a sorted set, list or log, in their order. */
public final class CollectionLines {
  /** Whole scores below this are exact as a {@code long}. */
  private static final double EXACT = 0x1p53;

  private CollectionLines() {}

  /** Returns one line per element of a list, or a table of a sorted set or log. */
  static List<String> of(Page<?> page) {
    Kinds kinds = kinds(page);
    if (page.items().isEmpty() || page.items().get(0) instanceof Element) {
      return page.items().stream()
          .map(item -> ElementLine.of(element(item), kinds))
          .toList();
    }
    Table table = page.items().get(0) instanceof LogEntry<?>
        ? new Table("ID", "ELEMENT")
        : new Table("SCORE", "MEMBER");
    for (Object item : page.items()) {
      table.row(
          item instanceof ScoredMember<?> scored
              ? score(scored.score()).toString()
              : ((LogEntry<?>) item).id(),
          ElementLine.of(element(item), kinds));
    }
    return table.lines("");
  }

  /** Formats a page on one line, and says so if it is not the whole value. */
  static String inOne(Page<?> page) {
    return JsonLine.of(json(page))
        + (page.isComplete() ? "" : " (" + page.items().size() + " of " + page.totalSize() + ")");
  }

  static List<Object> json(Page<?> page) {
    return page.items().stream().map(CollectionLines::json).toList();
  }

  /** Returns an item in a form that {@link JsonLine} accepts. */
  public static Object json(Object item) {
    Map<String, Object> members = new LinkedHashMap<>();
    if (item instanceof ScoredMember<?> scored) {
      members.put("member", element(item));
      members.put("score", score(scored.score()));
    } else if (item instanceof LogEntry<?> entry) {
      members.put("id", entry.id());
      members.put("element", element(item));
    }
    return members.isEmpty() ? item : members;
  }

  /** Returns a whole score without a fraction. */
  public static Number score(double score) {
    if (score == Math.rint(score) && Math.abs(score) < EXACT) {
      return (long) score;
    }
    return score;
  }

  static Kinds kinds(Page<?> page) {
    return Kinds.of(page.items().stream().map(CollectionLines::element).toList());
  }

  /** Returns the member of a scored member, or the element of a log entry. */
  public static Element element(Object item) {
    if (item instanceof ScoredMember<?> scored) {
      return (Element) scored.member();
    }
    return (Element) (item instanceof LogEntry<?> entry ? entry.element() : item);
  }
}
