package io.miso.crdt;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a changed element of an array is an edit of an old one. An element that only takes the place of another must not share its unknown
 * members, its concurrent edits or its removal.
 */
final class ElementIdentity {
  private static final String ID = "id";

  private final List<Value> elements;

  /** How often each text is a member of an old element. Built lazily, because most edits keep half of the members. */
  private @Nullable Map<Value, Integer> textCounts;

  /** @param elements the whole old array */
  ElementIdentity(List<Value> elements) {
    this.elements = elements;
  }

  /** Returns the member that identifies an element, or null if it has none. */
  static @Nullable Value idOf(Value element) {
    Value id = element instanceof ObjectValue object ? object.members().get(ID) : null;
    return id instanceof Value.Null ? null : id;
  }

  boolean continues(Value old, Value next) {
    if (!(old instanceof ObjectValue before && next instanceof ObjectValue after)) {
      return old instanceof ArrayValue && next instanceof ArrayValue;
    }
    Value oldId = idOf(old);
    Value nextId = idOf(next);
    if (oldId != null && nextId != null) {
      return oldId.equals(nextId);
    }
    return 2L * ElementMatching.similarity(old, next) >= after.members().size()
        || keepsUniqueText(before, after);
  }

  /** Such a text is usually a name or a key. */
  private boolean keepsUniqueText(ObjectValue old, ObjectValue next) {
    return old.members().entrySet().stream()
        .anyMatch(member -> member.getValue() instanceof Value.Text text
            && !text.value().isEmpty()
            && text.equals(next.members().get(member.getKey()))
            && textCounts().getOrDefault(text, 0) == 1);
  }

  private Map<Value, Integer> textCounts() {
    if (textCounts == null) {
      Map<Value, Integer> counts = new TreeMap<>();
      for (Value element : elements) {
        if (element instanceof ObjectValue object) {
          object.members().values().stream()
              .filter(Value.Text.class::isInstance)
              .distinct()
              .forEach(text -> counts.merge(text, 1, Integer::sum));
        }
      }
      textCounts = counts;
    }
    return textCounts;
  }
}
