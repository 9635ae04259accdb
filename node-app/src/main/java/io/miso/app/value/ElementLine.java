package io.miso.app.value;

import io.miso.app.terminal.JsonLine;
import io.miso.app.terminal.Printable;
import io.miso.app.value.ElementWord.Kinds;
import io.miso.sdk.Element;
import java.util.Collection;
import java.util.List;

/** Formats any element as one line for a terminal. {@link ElementWord} parses it back. */
public final class ElementLine {
  private ElementLine() {}

  /**
   * Formats an element as JSON. A string is printed as it is, unless it has control characters or
   * starts with a quote.
   */
  public static String of(Element element) {
    return of(element, Kinds.TEXT_ALONE);
  }

  /** Formats an element among others. A string that would parse as another kind is quoted. */
  public static String of(Element element, Kinds kinds) {
    if (element instanceof Element.Text text) {
      return isItself(text, kinds) ? text.value() : JsonLine.of(element);
    }
    return element instanceof Element.Numeric number
        ? number.value().toString() // NaN as well, which JSON does not have
        : JsonLine.of(element);
  }

  /** Returns one line per element, sorted. */
  static List<String> all(Collection<Element> elements) {
    Kinds kinds = Kinds.of(elements);
    return elements.stream().map(element -> of(element, kinds)).sorted().toList();
  }

  private static boolean isItself(Element.Text text, Kinds kinds) {
    return !text.value().startsWith("\"")
        && Printable.isPrintable(text.value())
        && (kinds == Kinds.TEXT_ALONE || ElementWord.isText(text.value()));
  }
}
