package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.binding.ElementPart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the members that an older version of a record may lack: those that have the value which the class gives a missing member. */
final class DefaultMembers {

  /** Bounds the members that are decoded one by one, because an element can contain a large map. */
  private static final int MAX_PROBED = 64;

  private static final int MAX_CACHED = 1_000;
  private static final Set<Object> USUAL_DEFAULTS = Set.of(0L, false, "", List.of(), Map.of());

  /** Empty for a required member. A stale entry can only hide an omission, because each is verified. */
  private final Map<Member, Optional<Object>> defaults = new ConcurrentHashMap<>();

  /** @param record the top-level names, which distinguish the subclasses of a type */
  private record Member(String record, String path) {}

  /**
   * Returns the members without which an element has the same value.
   *
   * @param reread decodes and encodes an element; returns nothing if the class refuses it
   */
  List<ElementPart> optional(
      Element encoding, List<ElementPart> parts, Function<Element, Optional<Element>> reread) {
    Function<Predicate<ElementPart>, Optional<Element>> without =
        omits -> reread.apply(ElementPart.assemble(parts, omits, (part, text) -> text));
    String record =
        encoding instanceof Element.Json json ? String.join(",", json.members().keySet()) : "";
    List<ElementPart> members = new ArrayList<>(parts);
    members.removeIf(part -> !part.isMember());
    members.sort(Comparator.comparingInt(ElementPart::depth));
    Set<String> probed = new HashSet<>();
    // Each depth is verified separately, because an omitted member hides those within it.
    Map<Integer, List<ElementPart>> levels = new HashMap<>();
    for (ElementPart member : members) {
      if (probed.size() < MAX_PROBED) {
        probed.add(member.path());
      }
      Object value = member.value();
      if (value == null
          || (probed.contains(member.path())
              ? defaultOf(new Member(record, member.path()), without).equals(Optional.of(value))
              : USUAL_DEFAULTS.contains(value))) {
        levels.computeIfAbsent(member.depth(), depth -> new ArrayList<>()).add(member);
      }
    }
    List<ElementPart> optional = new ArrayList<>();
    for (List<ElementPart> level : levels.values()) {
      optional.addAll(
          verified(level, some -> without.apply(among(some)).equals(Optional.of(encoding))));
    }
    return optional;
  }

  /** Tests the candidates together, which usually succeeds, and otherwise path by path. */
  private static List<ElementPart> verified(
      List<ElementPart> candidates, Predicate<List<ElementPart>> canOmit) {
    if (canOmit.test(candidates)) {
      return candidates;
    }
    return candidates.stream().collect(Collectors.groupingBy(ElementPart::path)).values().stream()
        .limit(MAX_PROBED)
        .filter(canOmit)
        .flatMap(List::stream)
        .toList();
  }

  private static Predicate<ElementPart> among(List<ElementPart> parts) {
    Set<Integer> indexes = new HashSet<>();
    parts.forEach(part -> indexes.add(part.index()));
    return part -> indexes.contains(part.index());
  }

  private Optional<Object> defaultOf(
      Member member, Function<Predicate<ElementPart>, Optional<Element>> without) {
    Optional<Object> known = defaults.get(member);
    if (known != null) {
      return known;
    }
    Predicate<ElementPart> isMember = part -> part.path().equals(member.path());
    Optional<Object> value = without
        .apply(isMember)
        .flatMap(
            completed -> ElementPart.allOf(completed).stream().filter(isMember).findFirst())
        .map(ElementPart::value);
    if (defaults.size() >= MAX_CACHED) {
      defaults.clear();
    }
    defaults.put(member, value);
    return value;
  }
}
