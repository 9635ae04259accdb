package io.miso.crdt;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Pairs the elements of two versions of an array, for a {@link DocumentDifference}. */
final class ElementMatching {
  /** Elements that are not equal are compared only while the product of their number and weight is below this. */
  private static final long MAX_COMPARED_WEIGHT = 4 << 20;

  private static final int SAME = Integer.MAX_VALUE;
  private static final int NONE = -1;

  private ElementMatching() {}

  /** Returns the index of the stored element of which each given one is a view, or null if that is unclear for any. */
  static int @Nullable [] origins(List<Value> stored, List<Value> views) {
    Pairs pairs = new Pairs(stored, views);
    int[] origins = pairs.partners;
    boolean[] isTaken = pairs.isTaken;
    pairs.addByIndex(Value::equals);
    if (Arrays.stream(origins).anyMatch(origin -> origin == NONE)) {
      // Equal elements come first, because a record of a set may agree with another one that has
      // its index.
      pairs.addByKey(element -> element);
      pairs.addByIndex(ElementMatching::agree);
      pairs.addByKey(new ElementIdentity(stored, views, false)::idOf);
    }
    long budget = MAX_COMPARED_WEIGHT;
    for (int i = 0; i < origins.length; i++) {
      if (origins[i] == NONE) {
        Value view = views.get(i);
        budget -= view.weight() * stored.size();
        List<Integer> best = budget < 0
            ? List.of()
            : mostSimilar(
                stored.size(),
                each -> isTaken[each] ? 0 : similarityOfView(stored.get(each), view));
        if (best.isEmpty()) {
          return null;
        }
        pairs.add(best.contains(i) ? i : best.get(0), i);
      }
    }
    return origins;
  }

  /** Like {@link #similarity}, but also counts the members that the stored value lacks, because the view has defaults for them. */
  private static int similarityOfView(Value stored, Value view) {
    int similarity = similarity(stored, view);
    if (similarity == 0 || similarity == SAME) {
      return similarity;
    }
    Map<String, Value> members = ((ObjectValue) stored).members();
    return similarity
        + (int) ((ObjectValue) view)
            .members().keySet().stream()
                .filter(name -> !members.containsKey(name))
                .count();
  }

  /** Returns the indexes of the values that remain if each of the others cancels one equal value. */
  static int[] surplus(List<Value> values, List<Value> others) {
    Pairs pairs = new Pairs(others, values);
    pairs.addByKey(element -> element);
    return IntStream.range(0, values.size())
        .filter(i -> pairs.partners[i] == NONE)
        .toArray();
  }

  /** Returns for each added element of a set the index of the removed one that it continues, or -1. No index occurs twice. */
  static int[] pairUnordered(List<Value> removed, List<Value> added, ElementIdentity identity) {
    Pairs pairs = new Pairs(removed, added);
    pairs.addByKey(identity::idOf);
    long budget = MAX_COMPARED_WEIGHT;
    for (int i = 0; i < added.size(); i++) {
      if (pairs.partners[i] == NONE) {
        Value element = added.get(i);
        budget -= element.weight() * (removed.size() + added.size());
        int match = budget < 0 ? NONE : partnerOf(i, added, removed);
        if (match != NONE
            && !pairs.isTaken[match]
            && identity.continues(removed.get(match), element)) {
          pairs.add(match, i);
        }
      }
    }
    return pairs.partners;
  }

  /**
   * Returns the index of the old value that is more similar to a new one than any other, and vice versa; otherwise -1. A guess could give an element
   * the unknown members of another.
   */
  private static int partnerOf(int index, List<Value> next, List<Value> old) {
    List<Integer> best =
        mostSimilar(old.size(), each -> similarity(old.get(each), next.get(index)));
    boolean isMutual = best.size() == 1
        && mostSimilar(next.size(), each -> similarity(old.get(best.get(0)), next.get(each)))
            .equals(List.of(index));
    return isMutual ? best.get(0) : NONE;
  }

  /** Returns true if two values are equal, apart from the members that only one has. Arrays may be sets, so their order and duplicates are ignored. */
  private static boolean agree(Value one, Value other) {
    if (one instanceof ObjectValue left && other instanceof ObjectValue right) {
      return right.members().entrySet().stream().allMatch(member -> {
        Value counterpart = left.members().get(member.getKey());
        return counterpart == null || agree(counterpart, member.getValue());
      });
    }
    if (one instanceof ArrayValue left && other instanceof ArrayValue right) {
      boolean isSame = left.elements().size() == right.elements().size();
      for (int i = 0; isSame && i < left.elements().size(); i++) {
        isSame = agree(left.elements().get(i), right.elements().get(i));
      }
      return isSame || new TreeSet<>(left.elements()).equals(new TreeSet<>(right.elements()));
    }
    return one.equals(other);
  }

  /** Returns {@link #SAME} if the values agree, and otherwise the number of members that do. */
  static int similarity(Value one, Value other) {
    if (agree(one, other)) {
      return SAME;
    }
    int count = 0;
    if (one instanceof ObjectValue left && other instanceof ObjectValue right) {
      for (Map.Entry<String, Value> member : right.members().entrySet()) {
        Value counterpart = left.members().get(member.getKey());
        count += counterpart != null && agree(counterpart, member.getValue()) ? 1 : 0;
      }
    }
    return count;
  }

  /** Returns the indexes that have the highest similarity, unless that is 0. */
  private static List<Integer> mostSimilar(int count, IntUnaryOperator similarities) {
    List<Integer> best = new ArrayList<>(1);
    int highest = 1;
    for (int i = 0; i < count; i++) {
      int similarity = similarities.applyAsInt(i);
      if (similarity > highest) {
        best.clear();
        highest = similarity;
      }
      if (similarity == highest) {
        best.add(i);
      }
    }
    return best;
  }

  /** A sorted map, because clients can choose values whose hashes collide. */
  private static Map<Value, Deque<Integer>> indexes(int count, IntFunction<@Nullable Value> keys) {
    Map<Value, Deque<Integer>> indexes = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      Value key = keys.apply(i);
      if (key != null) {
        indexes.computeIfAbsent(key, same -> new ArrayDeque<>(1)).add(i);
      }
    }
    return indexes;
  }

  /** For each new element, the index of the old one that it continues, or -1 if it is inserted. */
  static final class Pairs {
    private final List<Value> old;
    private final List<Value> next;
    private final int[] partners;
    private final boolean[] isTaken;

    /** The partners that keep their place. They ascend. */
    private final int[] staying;

    private Pairs(List<Value> old, List<Value> next) {
      this.old = old;
      this.next = next;
      this.partners = new int[next.size()];
      this.isTaken = new boolean[old.size()];
      Arrays.fill(partners, NONE);
      this.staying = partners.clone();
    }

    int partner(int index) {
      return partners[index];
    }

    boolean stays(int index) {
      return staying[index] != NONE;
    }

    private void add(int oldIndex, int index) {
      partners[index] = oldIndex;
      isTaken[oldIndex] = true;
    }

    /** Pairs the remaining elements that have the same index and match. */
    private void addByIndex(BiPredicate<Value, Value> matches) {
      for (int i = 0; i < Math.min(old.size(), next.size()); i++) {
        if (partners[i] == NONE && !isTaken[i] && matches.test(old.get(i), next.get(i))) {
          add(i, i);
        }
      }
    }

    /** Pairs the remaining elements that have equal keys, in order. */
    private void addByKey(Function<Value, @Nullable Value> keyOf) {
      Map<Value, Deque<Integer>> unused =
          indexes(old.size(), each -> isTaken[each] ? null : keyOf.apply(old.get(each)));
      for (int i = 0; i < next.size(); i++) {
        Value key = partners[i] == NONE ? keyOf.apply(next.get(i)) : null;
        Deque<Integer> equal = key == null ? null : unused.get(key);
        if (equal != null && !equal.isEmpty()) {
          add(equal.remove(), i);
        }
      }
    }
  }

  /**
   * Pairs the elements of two versions of a list.
   *
   * @param isSet if true, a changed element without an id is replaced. Merging two edits of it could give an element that no node has added.
   */
  static Pairs align(List<Value> old, List<Value> next, boolean isSet) {
    Pairs pairs = new Pairs(old, next);
    int start = 0;
    int oldEnd = old.size();
    int end = next.size();
    while (start < Math.min(oldEnd, end) && old.get(start).equals(next.get(start))) {
      pairs.add(start, start);
      start++;
    }
    while (start < Math.min(oldEnd, end) && old.get(oldEnd - 1).equals(next.get(end - 1))) {
      pairs.add(--oldEnd, --end);
    }
    ElementIdentity identity = new ElementIdentity(old, next, isSet);
    pairs.addByKey(element -> element);
    pairs.addByKey(identity::idOf);
    keepLongestAscending(pairs);
    pairChanged(pairs, identity, isSet);
    return pairs;
  }

  /**
   * Lets a longest ascending subsequence of the pairs stay, and of those the one with the most unchanged elements. The other elements have moved, which
   * drops their concurrent edits.
   */
  private static void keepLongestAscending(Pairs pairs) {
    int count = pairs.partners.length;
    long[] scores = new long[count];
    int[] previous = new int[count];
    // The last element of the best subsequence up to each old index. The scores ascend with the
    // keys.
    NavigableMap<Integer, Integer> ends = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      int partner = pairs.partners[i];
      if (partner != NONE) {
        Map.Entry<Integer, Integer> before = ends.lowerEntry(partner);
        previous[i] = before == null ? NONE : before.getValue();
        scores[i] = (before == null ? 0 : scores[previous[i]])
            + count
            + (pairs.old.get(partner).equals(pairs.next.get(i)) ? 1 : 0);
        Iterator<Integer> later = ends.tailMap(partner, false).values().iterator();
        while (later.hasNext() && scores[later.next()] <= scores[i]) {
          later.remove();
        }
        ends.put(partner, i);
      }
    }
    for (int i = ends.isEmpty() ? NONE : ends.lastEntry().getValue(); i != NONE; i = previous[i]) {
      pairs.staying[i] = pairs.partners[i];
    }
  }

  /** In each gap between the elements that stay, pairs those that have no partner yet. */
  private static void pairChanged(Pairs pairs, ElementIdentity identity, boolean isSet) {
    List<Value> old = pairs.old;
    List<Value> next = pairs.next;
    long budget = MAX_COMPARED_WEIGHT;
    int oldStart = 0;
    for (int start = 0, end = 0; start <= next.size(); start = ++end) {
      while (end < next.size() && !pairs.stays(end)) {
        end++;
      }
      int oldEnd = end == next.size() ? old.size() : pairs.staying[end];
      int[] gone =
          IntStream.range(oldStart, oldEnd).filter(i -> !pairs.isTaken[i]).toArray();
      int[] come =
          IntStream.range(start, end).filter(i -> pairs.partners[i] == NONE).toArray();
      List<Value> candidates = Arrays.stream(gone).mapToObj(old::get).toList();
      List<Value> elements = Arrays.stream(come).mapToObj(next::get).toList();
      for (int i = 0, from = 0; i < come.length && from < gone.length; i++) {
        Value element = elements.get(i);
        int match = i;
        if (gone.length != come.length) {
          budget -= element.weight() * (gone.length + come.length);
          match = budget < 0 ? NONE : partnerOf(i, elements, candidates);
        }
        if (match >= from && identity.continues(candidates.get(match), element)) {
          pairs.add(gone[match], come[i]);
          pairs.staying[come[i]] = isSet ? NONE : gone[match];
          from = match + 1;
        }
      }
      oldStart = oldEnd + 1;
    }
  }
}
