package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.PlainValues;
import io.miso.sdk.binding.PointerTokens;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Repeats the {@link Patches} of a batch on a copy of a document. The result has no meaning if the node refuses the patch. */
final class PatchedDocument {

  /** Stands for a part that the document lacks, because null is a value. */
  private static final Object MISSING = new Object();

  private PatchedDocument() {}

  static Optional<Element> of(Optional<Element> stored, Op.Patch patch) {
    Object document = stored.map(PlainValues::of).orElse(MISSING);
    for (Object operation : patch.operations().asArray()) {
      if (operation instanceof Map<?, ?> edit
          && edit.get("op") instanceof String op
          && edit.get("path") instanceof String path) {
        List<String> names = Arrays.stream(path.split("/", -1))
            .skip(1)
            .map(PointerTokens::unescape)
            .toList();
        document = edited(document, names, op, edit.get("value"));
      }
    }
    return MISSING.equals(document)
        ? Optional.empty()
        : Optional.ofNullable(document).map(PlainValues::element);
  }

  private static @Nullable Object edited(
      @Nullable Object part, List<String> path, String op, @Nullable Object value) {
    List<@Nullable Object> items = new ArrayList<>(part instanceof List<?> list ? list : List.of());
    if (path.isEmpty()) {
      return switch (op) {
        case "default" -> MISSING.equals(part) ? value : part;
        case "unset" -> MISSING;
        case "increment" -> sum(part, value);
        case "append" -> inserted(items, items.size(), value);
        default -> value;
      };
    }
    String name = path.get(0);
    List<String> rest = path.subList(1, path.size());
    if (part instanceof Map<?, ?> members) {
      Map<Object, @Nullable Object> copy = new HashMap<>(members);
      copy.put(name, edited(copy.getOrDefault(name, MISSING), rest, op, value));
      copy.remove(name, MISSING);
      return copy;
    }
    int index = name.matches("[0-9]{1,9}") ? Integer.parseInt(name) : Integer.MAX_VALUE;
    if (op.equals("insert") && rest.isEmpty() && index <= items.size()) {
      return inserted(items, index, value);
    }
    if (index >= items.size()) {
      return part;
    }
    items.set(index, edited(items.get(index), rest, op, value));
    items.remove(MISSING);
    return items;
  }

  private static Object inserted(List<@Nullable Object> items, int index, @Nullable Object item) {
    items.add(index, item);
    return items;
  }

  private static @Nullable Object sum(@Nullable Object part, @Nullable Object amount) {
    if (part instanceof Long one && amount instanceof Long other) {
      return one + other;
    }
    if (part instanceof Number one && amount instanceof Number other) {
      return one.doubleValue() + other.doubleValue();
    }
    return amount;
  }
}
