package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.binding.PlainValues;
import io.miso.sdk.binding.PointerTokens;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Adds a null for each property that a mapper has omitted, as it does for {@code JsonInclude.Include.NON_NULL}. */
final class AbsentMembers {

  /** Bounds the size of a lookup, because an element can contain a long list of records. */
  private static final int MAX_ADDED = 1_000;

  private final Map<String, List<String>> declared;
  private int added;

  private AbsentMembers(Map<String, List<String>> declared) {
    this.declared = declared;
  }

  /**
   * Returns the element with these nulls, or nothing if it lacks no member.
   *
   * @param declared as {@link MappedCodec.Layout#properties}
   */
  static Optional<Element> asNulls(Element encoding, Map<String, List<String>> declared) {
    AbsentMembers members = new AbsentMembers(declared);
    Object completed = members.completed(PlainValues.of(encoding), "");
    return members.added == 0
        ? Optional.empty()
        : Optional.of(PlainValues.element(Objects.requireNonNull(completed)));
  }

  /** Returns an element with the nulls of another one, which has the items of its sets in another order. */
  static Element asNullsLike(Element reordered, Element completed) {
    return PlainValues.element(
        Objects.requireNonNull(withNulls(PlainValues.of(reordered), PlainValues.of(completed))));
  }

  private static @Nullable Object withNulls(@Nullable Object part, @Nullable Object model) {
    if (part instanceof List<?> items && model instanceof List<?> models) {
      Map<@Nullable Object, @Nullable Object> byKey = new HashMap<>();
      models.forEach(item -> byKey.put(keyOf(item), item));
      return items.stream().map(item -> withNulls(item, byKey.get(keyOf(item)))).toList();
    }
    if (part instanceof Map<?, ?> members && model instanceof Map<?, ?> models) {
      Map<Object, @Nullable Object> copy = new HashMap<>();
      models.keySet().forEach(name -> copy.put(name, null));
      members.forEach((name, member) -> copy.put(name, withNulls(member, models.get(name))));
      return copy;
    }
    return part;
  }

  /** Returns a key that ignores null members and the order of items. */
  private static @Nullable Object keyOf(@Nullable Object part) {
    if (part instanceof Map<?, ?> members) {
      return members.entrySet().stream()
          .filter(member -> member.getValue() != null)
          .collect(Collectors.toMap(Map.Entry::getKey, member -> keyOf(member.getValue())));
    }
    return part instanceof List<?> items
        ? items.stream().map(AbsentMembers::keyOf).collect(Collectors.toCollection(HashSet::new))
        : part;
  }

  private @Nullable Object completed(@Nullable Object part, String pointer) {
    if (part instanceof List<?> items) {
      List<@Nullable Object> copy = new ArrayList<>();
      items.forEach(item -> copy.add(inner(item, pointer, copy.size())));
      return copy;
    }
    if (!(part instanceof Map<?, ?> members)) {
      return part;
    }
    Map<Object, @Nullable Object> copy = new TreeMap<>();
    for (String name : declared.getOrDefault(pointer, List.of())) {
      if (!members.containsKey(name) && added < MAX_ADDED) {
        copy.put(name, null);
        added++;
      }
    }
    members.forEach((name, member) -> copy.put(name, inner(member, pointer, name)));
    return copy;
  }

  private @Nullable Object inner(@Nullable Object part, String pointer, Object step) {
    return part instanceof List<?> || part instanceof Map<?, ?>
        ? completed(part, pointer + '/' + PointerTokens.escape(step.toString()))
        : part;
  }
}
