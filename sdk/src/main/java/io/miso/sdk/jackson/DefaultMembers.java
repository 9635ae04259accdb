package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.binding.ElementPart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the members that an older version of a record may lack, or that a writer may have left null: those that have the value which the class gives a missing member. */
final class DefaultMembers {

  /** Bounds the members that are decoded one by one, because an element can contain a large map. */
  private static final int MAX_PROBED = 64;

  private static final int MAX_CACHED = 1_000;
  private static final Set<Object> USUAL_DEFAULTS = Set.of(0L, false, "", List.of(), Map.of());

  /** Empty for a required member. A stale entry can only hide an omission, because each is verified. */
  private final Map<Member, Optional<Object>> defaults = new ConcurrentHashMap<>();

  /** Whether a null reads as the default. A stale entry can only hide a null. */
  private final Map<Member, Boolean> nullsAsDefault = new ConcurrentHashMap<>();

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
    String record = recordOf(encoding);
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

  /** Returns those of the optional members that have the same value if they are null. */
  List<ElementPart> nullable(
      Element encoding,
      List<ElementPart> parts,
      List<ElementPart> optional,
      Predicate<Element> isSame) {
    Map<Integer, Map<String, List<ElementPart>>> levels = new TreeMap<>();
    for (ElementPart member : optional) {
      if (member.value() != null) {
        levels
            .computeIfAbsent(member.depth(), depth -> new LinkedHashMap<>())
            .computeIfAbsent(member.path(), path -> new ArrayList<>())
            .add(member);
      }
    }
    if (levels.isEmpty()) {
      return List.of();
    }
    String record = recordOf(encoding);
    List<ElementPart> nullable = new ArrayList<>();
    int probes = 0;
    for (Map.Entry<Integer, Map<String, List<ElementPart>>> level : levels.entrySet()) {
      List<List<ElementPart>> probed = new ArrayList<>();
      List<List<ElementPart>> others = new ArrayList<>();
      for (List<ElementPart> group : level.getValue().values()) {
        if (probes++ >= MAX_PROBED) {
          others.add(group);
        } else if (isNullDefault(record, parts, part -> false, group, isSame)) {
          probed.add(group);
        }
      }
      // The form with the fewest values is the likeliest to read as another subclass.
      Predicate<ElementPart> omits = among(optional).and(part -> part.depth() == level.getKey());
      Predicate<List<ElementPart>> canBeNull = some ->
          isSame.test(ElementPart.assemble(parts, omits, among(some), (part, text) -> text));
      nullable.addAll(extended(extended(List.of(), probed, canBeNull), others, canBeNull));
    }
    return nullable;
  }

  /**
   * Returns the added nulls that change the value. The caller must verify each form that it finds with the others.
   *
   * @param parts the parts of the encoding, with a null added for each absent member
   */
  List<ElementPart> keptNulls(
      Element encoding,
      List<ElementPart> parts,
      List<ElementPart> added,
      Predicate<Element> isSame) {
    String record = recordOf(encoding);
    Predicate<ElementPart> isAdded = among(added);
    return added.stream()
        .collect(Collectors.groupingBy(ElementPart::path, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .limit(MAX_PROBED)
        .filter(group -> !isNullDefault(record, parts, isAdded, group, isSame))
        .flatMap(List::stream)
        .toList();
  }

  private boolean isNullDefault(
      String record,
      List<ElementPart> parts,
      Predicate<ElementPart> omits,
      List<ElementPart> group,
      Predicate<Element> isSame) {
    Member member = new Member(record, group.get(0).path());
    Boolean isDefault = nullsAsDefault.get(member);
    if (isDefault == null) {
      isDefault =
          isSame.test(ElementPart.assemble(parts, omits, among(group), (part, text) -> text));
      if (nullsAsDefault.size() >= MAX_CACHED) {
        nullsAsDefault.clear();
      }
      nullsAsDefault.put(member, isDefault);
    }
    return isDefault;
  }

  /** Adds the groups that can be null together with the accepted members: usually all, and otherwise one by one. */
  private static List<ElementPart> extended(
      List<ElementPart> accepted,
      List<List<ElementPart>> groups,
      Predicate<List<ElementPart>> canBeNull) {
    List<ElementPart> all = new ArrayList<>(accepted);
    groups.forEach(all::addAll);
    if (groups.isEmpty() || canBeNull.test(all)) {
      return all;
    }
    List<ElementPart> some = accepted;
    for (List<ElementPart> group : groups.subList(0, Math.min(groups.size(), MAX_PROBED))) {
      List<ElementPart> more = new ArrayList<>(some);
      more.addAll(group);
      some = canBeNull.test(more) ? more : some;
    }
    return some;
  }

  private static String recordOf(Element encoding) {
    return encoding instanceof Element.Json json
        ? String.join(",", json.members().keySet())
        : "";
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

  static Predicate<ElementPart> among(List<ElementPart> parts) {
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
