package io.miso.app.transfer;

import io.miso.app.export.Content;
import io.miso.sdk.Element;
import io.miso.sdk.LogEntry;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the size of a value in a request. It never underestimates by much. */
final class Weight {
  private static final long LEAST = 16;
  private static final int BYTES_OF_A_UNIT = 3;

  private Weight() {}

  /** Returns the size of an element, a name, a value nested in an element, or a CRDT's content. */
  static long of(@Nullable Object value) {
    if (value instanceof String text) {
      return LEAST + (long) text.length() * BYTES_OF_A_UNIT;
    } else if (value instanceof Element.Text text) {
      return of(text.value());
    } else if (value instanceof Element.Bytes bytes) {
      return LEAST + bytes.length();
    } else if (value instanceof byte[] bytes) {
      return LEAST + bytes.length;
    } else if (value instanceof Element.Array array) {
      return of(array.items());
    } else if (value instanceof Element.Json object) {
      return of(object.members());
    } else if (value instanceof Content.Elements elements) {
      return of(elements.all());
    } else if (value instanceof Content.One one) {
      return of(one.element().orElse(null));
    } else if (value instanceof Content.Entries entries) {
      return of(entries.all());
    } else if (value instanceof Content.Scores scores) {
      return of(scores.all());
    } else if (value instanceof Content.Sequence list) {
      return of(list.all());
    } else if (value instanceof Content.Log log) {
      return of(log.all());
    } else if (value instanceof LogEntry<?> entry) {
      return of(entry.id()) + of(entry.element());
    } else if (value instanceof Content.Sketch sketch) {
      return of(sketch.registers());
    } else if (value instanceof Content.Field field) {
      return of(field.key());
    } else if (value instanceof Collection<?> items) {
      return items.stream().mapToLong(Weight::of).sum() + LEAST;
    } else if (value instanceof Map<?, ?> members) {
      return members.entrySet().stream()
              .mapToLong(member -> of(member.getKey()) + of(member.getValue()))
              .sum()
          + LEAST;
    }
    return LEAST;
  }
}
