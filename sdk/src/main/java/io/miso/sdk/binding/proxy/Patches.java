package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.Names;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.PartEncoder;
import io.miso.sdk.binding.PlainValues;
import io.miso.sdk.binding.PointerTokens;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds the patches of a document; see {@code Operation.patch} in the session protocol. Their values are {@link PlainValues}. */
final class Patches {
  private static final int MAX_TOKENS = 32;
  private static final Pattern BAD_ESCAPE = Pattern.compile("~(?![01])");

  private Patches() {}

  /** Returns a path if it is a JSON pointer. */
  static String checked(String path) {
    Names.requireWellFormed("path", path);
    if ((!path.isEmpty() && path.charAt(0) != '/') || BAD_ESCAPE.matcher(path).find()) {
      throw new MisoException.InvalidRequest(
          "path",
          "path: must be a JSON pointer, such as \"/owner/name\", with ~0 for '~' and ~1 for '/' in a name");
    }
    if (path.chars().filter(each -> each == '/').count() > MAX_TOKENS) {
      throw new MisoException.InvalidRequest(
          "path", "path: can have at most " + MAX_TOKENS + " parts");
    }
    return path;
  }

  static Op one(String op, String path, @Nullable Object value) {
    return new Op.Patch(Element.ofArray(List.of(operation(op, checked(path), value))));
  }

  private static Map<String, @Nullable Object> operation(
      String op, String path, @Nullable Object value) {
    Map<String, @Nullable Object> members = new HashMap<>();
    members.put("op", op);
    members.put("path", path);
    members.put("value", value);
    return members;
  }

  /**
   * Returns the patch that writes a program's change.
   *
   * @param stored the document as it was read; null to create it from the old value
   * @param old the encoding of the decoded document
   */
  static <T> Op change(@Nullable Element stored, Element old, T result, ElementType<T> type) {
    Element next = type.encode(result);
    List<Map<String, @Nullable Object>> operations = new ArrayList<>(2);
    if (stored == null) {
      operations.add(operation("default", "", PlainValues.of(old)));
    }
    if (!old.equals(next)) {
      Change change = new Change(PlainValues.of(old), PlainValues.of(next))
          .pruned(PlainValues.of(stored == null ? old : stored));
      Map<String, @Nullable Object> operation = operation("change", "", change.next);
      operation.put("old", change.old);
      if (type instanceof PartEncoder<T> encoder
          && hasItem(change.next, Number.class::isInstance)) {
        List<String> times = new ArrayList<>();
        findTimes(change.next, PlainValues.of(encoder.encodeWithTimesAsText(result)), "", times);
        operation.put("whole", times);
      }
      if (type instanceof PartEncoder<T> encoder && hasItem(change.next, item -> true)) {
        Map<String, String> shapes = new HashMap<>(encoder.shapesOf(result));
        shapes.keySet().removeIf(path -> !change.reaches(path));
        operation.put("shapes", shapes);
      }
      operations.add(operation);
    }
    return new Op.Patch(Element.ofArray(operations));
  }

  /** Returns true if a list within a value has a selected item. */
  private static boolean hasItem(@Nullable Object part, Predicate<@Nullable Object> selection) {
    return part instanceof List<?> items
        ? items.stream().anyMatch(item -> selection.test(item) || hasItem(item, selection))
        : part instanceof Map<?, ?> members
            && members.values().stream().anyMatch(member -> hasItem(member, selection));
  }

  /** Adds the paths of the local dates and times. Their numbers must not merge separately: 31 January and 15 February would give 31 February. */
  private static void findTimes(
      @Nullable Object part, @Nullable Object withText, String path, List<String> found) {
    if (part instanceof List<?> && withText instanceof String) {
      found.add(path);
    } else if (part instanceof List<?> items && withText instanceof List<?> others) {
      for (int i = 0; i < Math.min(items.size(), others.size()); i++) {
        findTimes(items.get(i), others.get(i), path + "/" + i, found);
      }
    } else if (part instanceof Map<?, ?> members && withText instanceof Map<?, ?> others) {
      members.forEach((name, member) -> {
        String token = PointerTokens.escape(String.valueOf(name));
        findTimes(member, others.get(name), path + "/" + token, found);
      });
    }
  }

  private record Change(@Nullable Object old, @Nullable Object next) {
    /** Returns false if a path was pruned from the new value. */
    boolean reaches(String path) {
      Object part = next;
      String[] tokens = path.split("/", -1);
      for (int i = 1; i < tokens.length && part instanceof Map<?, ?> members; i++) {
        part = members.get(PointerTokens.unescape(tokens[i]));
      }
      return part != null;
    }

    /** Drops the equal members of two objects. The node assigns the new value if it stores no object there, so that one stays whole. */
    Change pruned(@Nullable Object stored) {
      if (!(stored instanceof Map<?, ?> present
          && old instanceof Map<?, ?> before
          && next instanceof Map<?, ?> after)) {
        return this;
      }
      Map<Object, @Nullable Object> from = new HashMap<>(before);
      Map<Object, @Nullable Object> to = new HashMap<>(after);
      after.forEach((name, member) -> {
        if (before.containsKey(name) && Objects.equals(before.get(name), member)) {
          from.remove(name);
          to.remove(name);
        } else if (before.containsKey(name)) {
          Change inner = new Change(before.get(name), member).pruned(present.get(name));
          from.put(name, inner.old);
          to.put(name, inner.next);
        }
      });
      return new Change(from, to);
    }
  }
}
