package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.binding.ElementOrder;
import io.miso.sdk.binding.PlainValues;
import io.miso.sdk.binding.PointerTokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The form in which Python stores a value: each set is sorted by its stored items, even one that has its own order in Java. */
final class SortedForm {

  /** An element cannot be null, so each item is compared within an array. */
  private static final Comparator<@Nullable Object> ITEMS = Comparator.comparing(
      item -> Element.ofArray(Collections.singletonList(item)), ElementOrder.INSTANCE);

  private SortedForm() {}

  /** @param sets the JSON pointers of the sets */
  static Element of(Element encoding, Set<String> sets) {
    return PlainValues.element(Objects.requireNonNull(sorted(PlainValues.of(encoding), "", sets)));
  }

  private static @Nullable Object sorted(@Nullable Object part, String pointer, Set<String> sets) {
    if (part instanceof List<?> items) {
      List<@Nullable Object> copy = new ArrayList<>();
      items.forEach(item -> copy.add(sorted(item, pointer + "/" + copy.size(), sets)));
      if (sets.contains(pointer)) {
        copy.sort(ITEMS);
      }
      return copy;
    }
    if (part instanceof Map<?, ?> members) {
      Map<Object, @Nullable Object> copy = new HashMap<>();
      members.forEach((name, member) -> copy.put(
          name, sorted(member, pointer + "/" + PointerTokens.escape(name.toString()), sets)));
      return copy;
    }
    return part;
  }
}
