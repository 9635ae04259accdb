package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.binding.ElementPath;
import io.miso.sdk.binding.PlainValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members that an older version of a record may lack: those that have the value which the class gives a missing member. A member is named by its path without array indexes, because one version wrote all items.
 */
final class DefaultMembers {

  private static final int MAX_MEMBERS = 64;
  private static final int MAX_OMISSIONS = 16;
  private static final int MAX_COMBINED = 4;
  private static final int MAX_CACHED = 1_000;

  /** Empty for a required member. A stale entry can only hide an omission, because each is verified. */
  private final Map<Member, Set<@Nullable Object>> defaults = new ConcurrentHashMap<>();

  /** @param record the top-level names, which distinguish the subclasses of a type */
  private record Member(Set<String> record, ElementPath path) {}

  /**
   * Returns sets of members without which the element has the same value. The first set is empty.
   *
   * @param reread decodes and encodes an element; returns nothing if the class refuses it
   */
  List<Set<ElementPath>> omissions(Element encoding, Function<Element, Optional<Element>> reread) {
    Map<ElementPath, Set<@Nullable Object>> members = membersOf(encoding);
    Set<String> record =
        encoding instanceof Element.Json json ? Set.copyOf(json.members().keySet()) : Set.of();
    List<ElementPath> optional = members.keySet().stream()
        .sorted(Comparator.comparingInt(path -> path.steps().size()))
        .limit(MAX_MEMBERS)
        .filter(
            path -> defaultOf(new Member(record, path), encoding, reread).equals(members.get(path)))
        .toList();
    return subsets(optional).stream()
        .limit(MAX_OMISSIONS)
        .filter(paths ->
            paths.isEmpty() || reread.apply(without(encoding, paths)).equals(Optional.of(encoding)))
        .toList();
  }

  private Set<@Nullable Object> defaultOf(
      Member member, Element encoding, Function<Element, Optional<Element>> reread) {
    Set<@Nullable Object> known = defaults.get(member);
    if (known != null) {
      return known;
    }
    Set<@Nullable Object> values = reread
        .apply(without(encoding, Set.of(member.path())))
        .map(completed -> membersOf(completed).get(member.path()))
        .orElseGet(HashSet::new);
    if (defaults.size() >= MAX_CACHED) {
      defaults.clear();
    }
    defaults.put(member, values);
    return values;
  }

  /** Returns all subsets of a few members; of more, the empty one, the full one and the single members. */
  private static List<Set<ElementPath>> subsets(List<ElementPath> paths) {
    List<Set<ElementPath>> subsets = new ArrayList<>(List.of(Set.of()));
    if (paths.size() > MAX_COMBINED) {
      subsets.add(Set.copyOf(paths));
      paths.forEach(path -> subsets.add(Set.of(path)));
      return subsets;
    }
    for (ElementPath path : paths) {
      for (Set<ElementPath> smaller : List.copyOf(subsets)) {
        Set<ElementPath> larger = new HashSet<>(smaller);
        larger.add(path);
        subsets.add(larger);
      }
    }
    return subsets;
  }

  static Element without(Element element, Set<ElementPath> paths) {
    return paths.isEmpty()
        ? element
        : Plain.rewritten(
            element, UnaryOperator.identity(), (path, member) -> !paths.contains(path));
  }

  private static Map<ElementPath, Set<@Nullable Object>> membersOf(Element element) {
    Map<ElementPath, Set<@Nullable Object>> members = new LinkedHashMap<>();
    collect(PlainValues.of(element), ElementPath.ROOT, members);
    return members;
  }

  private static void collect(
      @Nullable Object part, ElementPath path, Map<ElementPath, Set<@Nullable Object>> found) {
    if (part instanceof List<?> items) {
      items.forEach(item -> collect(item, path, found));
    } else if (part instanceof Map<?, ?> members) {
      members.forEach((name, member) -> {
        ElementPath inner = path.child(name);
        found.computeIfAbsent(inner, absent -> new HashSet<>()).add(member);
        collect(member, inner, found);
      });
    }
  }
}
