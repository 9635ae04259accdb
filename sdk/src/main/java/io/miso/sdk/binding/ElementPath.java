package io.miso.sdk.binding;

import io.miso.sdk.Element;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The position of a part of an element.
 *
 * @param steps member names and array indexes, outermost first; empty for the whole element
 */
public record ElementPath(List<Object> steps) {

  public static final ElementPath ROOT = new ElementPath(List.of());

  public ElementPath child(Object step) {
    return new ElementPath(Stream.concat(steps.stream(), Stream.of(step)).toList());
  }

  /** Returns the part as a plain value, or null if the element lacks it. */
  public @Nullable Object in(Element element) {
    Object part = PlainValues.of(element);
    for (Object step : steps) {
      if (step instanceof Integer index) {
        part = part instanceof List<?> items && index < items.size() ? items.get(index) : null;
      } else {
        part = part instanceof Map<?, ?> members ? members.get(step) : null;
      }
    }
    return part;
  }

  /** Replaces the part, which must exist. */
  public Element replace(Element element, Object part) {
    return PlainValues.element(rebuild(PlainValues.of(element), 0, part, false));
  }

  /** Replaces the part and drops all later ones, which gives the least element that starts this way. */
  public Element bound(Element element, Object part) {
    return PlainValues.element(rebuild(PlainValues.of(element), 0, part, true));
  }

  private Object rebuild(@Nullable Object parent, int depth, Object part, boolean truncates) {
    if (depth == steps.size()) {
      return part;
    }
    if (parent instanceof List<?> items) {
      int index = (Integer) steps.get(depth);
      List<@Nullable Object> copy =
          new ArrayList<>(truncates ? items.subList(0, index + 1) : items);
      copy.set(index, rebuild(items.get(index), depth + 1, part, truncates));
      return copy;
    }
    Object name = steps.get(depth);
    NavigableMap<Object, @Nullable Object> copy =
        new TreeMap<>((Map<?, ?>) Objects.requireNonNull(parent));
    copy.put(name, rebuild(copy.get(name), depth + 1, part, truncates));
    return truncates ? copy.headMap(name, true) : copy;
  }
}
