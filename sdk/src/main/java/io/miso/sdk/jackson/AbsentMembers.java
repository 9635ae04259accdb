package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.binding.PlainValues;
import io.miso.sdk.binding.PointerTokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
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
   * @param declared the result of {@link MappedCodec#propertiesOf}
   */
  static Optional<Element> asNulls(Element encoding, Map<String, List<String>> declared) {
    AbsentMembers members = new AbsentMembers(declared);
    Object completed = members.completed(PlainValues.of(encoding), "");
    return members.added == 0
        ? Optional.empty()
        : Optional.of(PlainValues.element(Objects.requireNonNull(completed)));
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
