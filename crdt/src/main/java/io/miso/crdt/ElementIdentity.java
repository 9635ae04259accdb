package io.miso.crdt;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a changed element of an array is an edit of an old one. An element that only takes the place of another must not share its unknown
 * members, its concurrent edits or its removal.
 */
final class ElementIdentity {
  private static final String ID = "id";

  private final List<Value> elements;
  private final boolean isSet;

  /** How often each text is a member of an old element. Built lazily, because most edits keep half of the members. */
  private @Nullable Map<Value, Integer> textCounts;

  /** The ids that occur twice in one of the arrays, such as a sensor's id in its readings. They identify no element. */
  private final Set<Value> sharedIds = new TreeSet<>();

  /** Takes both versions of the whole array. */
  ElementIdentity(List<Value> old, List<Value> next, boolean isSet) {
    this.elements = old;
    this.isSet = isSet;
    for (List<Value> array : List.of(old, next)) {
      Set<Value> seen = new TreeSet<>();
      for (Value element : array) {
        Value id = idOf(element);
        if (id != null && !seen.add(id)) {
          sharedIds.add(id);
        }
      }
    }
  }

  /** Returns the member that identifies an element, or null if it has none. */
  @Nullable
  Value idOf(Value element) {
    Value id = element instanceof ObjectValue object ? object.members().get(ID) : null;
    return id == null || id instanceof Value.Null || sharedIds.contains(id) ? null : id;
  }

  boolean shareId(Value old, Value next) {
    Value id = idOf(old);
    return id != null && id.equals(idOf(next));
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
    // The elements of a set have no places, so common values alone say too little.
    return (!isSet
            && 2L * ElementMatching.similarity(old, next) >= after.members().size())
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
          // Sorted, because clients can choose texts whose hashes collide.
          object.members().values().stream()
              .filter(Value.Text.class::isInstance)
              .collect(Collectors.toCollection(TreeSet::new))
              .forEach(text -> counts.merge(text, 1, Integer::sum));
        }
      }
      textCounts = counts;
    }
    return textCounts;
  }
}
