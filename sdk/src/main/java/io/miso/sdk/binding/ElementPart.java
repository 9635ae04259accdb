package io.miso.sdk.binding;

import io.miso.sdk.Element;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An element, or an item or member at any depth within it.
 *
 * @param index the position among all parts, depth first
 * @param path the names that lead to the part. It has no array indexes, because one version of a record wrote all items.
 * @param value a {@linkplain PlainValues plain value}
 */
public record ElementPart(
    int index,
    int depth,
    String path,
    boolean isMember,
    @Nullable Object value) {

  /** Returns the parts of an element, depth first. */
  public static List<ElementPart> allOf(Element element) {
    List<ElementPart> parts = new ArrayList<>();
    new ElementPart(0, 0, "", false, PlainValues.of(element)).collect(parts);
    return parts;
  }

  /** Builds an element from all its parts, without some members, and with converted strings. */
  public static Element assemble(
      List<ElementPart> parts,
      Predicate<ElementPart> omits,
      BiFunction<ElementPart, String, Object> text) {
    return assemble(parts, omits, part -> false, text);
  }

  /** Also replaces some members by null, even if they would be omitted. */
  public static Element assemble(
      List<ElementPart> parts,
      Predicate<ElementPart> omits,
      Predicate<ElementPart> nulls,
      BiFunction<ElementPart, String, Object> text) {
    Iterator<ElementPart> rest = parts.iterator();
    return PlainValues.element(
        Objects.requireNonNull(rest.next().rebuild(rest, omits, nulls, text)));
  }

  private void collect(List<ElementPart> parts) {
    parts.add(this);
    if (value instanceof List<?> items) {
      items.forEach(
          item -> new ElementPart(parts.size(), depth + 1, path, false, item).collect(parts));
    } else if (value instanceof Map<?, ?> members) {
      members.forEach((name, member) -> new ElementPart(
              parts.size(), depth + 1, path + '\0' + name, true, member)
          .collect(parts));
    }
  }

  private @Nullable Object rebuild(
      Iterator<ElementPart> rest,
      Predicate<ElementPart> omits,
      Predicate<ElementPart> nulls,
      BiFunction<ElementPart, String, Object> text) {
    if (value instanceof List<?> items) {
      List<@Nullable Object> copy = new ArrayList<>();
      items.forEach(item -> copy.add(rest.next().rebuild(rest, omits, nulls, text)));
      return copy;
    }
    if (value instanceof Map<?, ?> members) {
      Map<Object, @Nullable Object> copy = new HashMap<>();
      for (Object name : members.keySet()) {
        ElementPart member = rest.next();
        Object rebuilt = member.rebuild(rest, omits, nulls, text);
        if (nulls.test(member)) {
          copy.put(name, null);
        } else if (!omits.test(member)) {
          copy.put(name, rebuilt);
        }
      }
      return copy;
    }
    return value instanceof String string ? text.apply(this, string) : value;
  }
}
