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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The form in which Python stores a value: each set is sorted by its stored items, even one that has its own order in Java. */
final class SortedForm {
  private static final Set<String> SETS = Set.of("set", "orderedSet");

  /** An element cannot be null, so each item is compared within an array. */
  private static final Comparator<@Nullable Object> ITEMS = Comparator.comparing(
      item -> Element.ofArray(Collections.singletonList(item)), ElementOrder.INSTANCE);

  private SortedForm() {}

  static boolean isSorted(List<?> items) {
    return IntStream.range(1, items.size())
        .allMatch(i -> ITEMS.compare(items.get(i - 1), items.get(i)) <= 0);
  }

  /** @param shapes the result of {@link MappedCodec#shapesOf} for the encoded value */
  static Element of(Element encoding, Map<String, String> shapes) {
    return PlainValues.element(
        Objects.requireNonNull(sorted(PlainValues.of(encoding), "", shapes)));
  }

  private static @Nullable Object sorted(
      @Nullable Object part, String pointer, Map<String, String> shapes) {
    if (part instanceof List<?> items) {
      List<@Nullable Object> copy = new ArrayList<>();
      items.forEach(item -> copy.add(sorted(item, pointer + "/" + copy.size(), shapes)));
      if (SETS.contains(shapes.getOrDefault(pointer, ""))) {
        copy.sort(ITEMS);
      }
      return copy;
    }
    if (part instanceof Map<?, ?> members) {
      Map<Object, @Nullable Object> copy = new HashMap<>();
      members.forEach((name, member) -> copy.put(
          name, sorted(member, pointer + "/" + PointerTokens.escape(name.toString()), shapes)));
      return copy;
    }
    return part;
  }
}
