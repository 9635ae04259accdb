package io.miso.crdt;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
    int[] origins = exactOrigins(stored, views);
    boolean[] isTaken = new boolean[stored.size()];
    for (int origin : origins) {
      if (origin != NONE) {
        if (isTaken[origin]) {
          return null;
        }
        isTaken[origin] = true;
      }
    }
    long budget = MAX_COMPARED_WEIGHT;
    for (int i = 0; i < origins.length; i++) {
      if (origins[i] == NONE) {
        Value view = views.get(i);
        budget -= view.weight() * stored.size();
        origins[i] = budget < 0
            ? NONE
            : mostSimilar(
                stored.size(),
                i,
                each -> isTaken[each] ? 0 : similarityOfView(stored.get(each), view));
        if (origins[i] == NONE) {
          return null;
        }
        isTaken[origins[i]] = true;
      }
    }
    return origins;
  }

  /** Returns for each view the index of the stored element that agrees with it in the same place, or is equal to it; otherwise -1. */
  private static int[] exactOrigins(List<Value> stored, List<Value> views) {
    Map<Value, Deque<Integer>> byValue = null;
    int[] origins = new int[views.size()];
    for (int i = 0; i < origins.length; i++) {
      if (i < stored.size() && agree(stored.get(i), views.get(i))) {
        origins[i] = i;
      } else {
        byValue = byValue == null ? indexes(stored, 0, stored.size()) : byValue;
        Deque<Integer> equal = byValue.get(views.get(i));
        origins[i] = equal == null ? NONE : equal.getFirst();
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

  /** Returns for each added element of a set the index of the removed one that it continues, or -1. No index occurs twice. */
  static int[] pairUnordered(List<Value> removed, List<Value> added) {
    int[] sources = new int[added.size()];
    Arrays.fill(sources, NONE);
    long budget = MAX_COMPARED_WEIGHT;
    for (int i = 0; i < sources.length; i++) {
      Value element = added.get(i);
      budget -= element.weight() * (removed.size() + added.size());
      int match = budget < 0 ? NONE : partnerOf(i, added, removed);
      if (match != NONE && continues(removed.get(match), element)) {
        sources[i] = match;
      }
    }
    return sources;
  }

  /**
   * Returns the index of the old value that is more similar to a new one than any other, and vice versa; otherwise -1. A guess could give an element
   * the unknown members of another.
   */
  private static int partnerOf(int index, List<Value> next, List<Value> old) {
    int match = onlyMostSimilar(old.size(), each -> similarity(old.get(each), next.get(index)));
    boolean isMutual = match != NONE
        && onlyMostSimilar(next.size(), each -> similarity(old.get(match), next.get(each)))
            == index;
    return isMutual ? match : NONE;
  }

  private static int onlyMostSimilar(int count, IntUnaryOperator similarities) {
    int best = NONE;
    int highest = 0;
    for (int i = 0; i < count; i++) {
      int similarity = similarities.applyAsInt(i);
      if (similarity >= highest) {
        best = similarity > highest ? i : NONE;
        highest = similarity;
      }
    }
    return best;
  }

  /** Returns true if two values differ only in members that one of them lacks. */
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
      return isSame;
    }
    return one.equals(other);
  }

  /** Returns {@link #SAME} if the values agree, and otherwise the number of members that do. */
  private static int similarity(Value one, Value other) {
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

  private static int mostSimilar(int count, int preferred, IntUnaryOperator similarities) {
    int best = NONE;
    int highest = 0;
    for (int i = 0; i < count; i++) {
      int similarity = similarities.applyAsInt(i);
      if (similarity > highest || (similarity > 0 && similarity == highest && i == preferred)) {
        best = i;
        highest = similarity;
      }
    }
    return best;
  }

  /** A sorted map, because clients can choose values whose hashes collide. */
  private static Map<Value, Deque<Integer>> indexes(List<Value> values, int from, int until) {
    Map<Value, Deque<Integer>> indexes = new TreeMap<>();
    for (int i = from; i < until; i++) {
      indexes.computeIfAbsent(values.get(i), value -> new ArrayDeque<>(1)).add(i);
    }
    return indexes;
  }

  /** Returns for each new element the index of the old one that it continues, or -1 if it is inserted. The indexes ascend. */
  static int[] align(List<Value> old, List<Value> next) {
    int[] sources = new int[next.size()];
    if (old.size() == next.size() && areNumbers(old) && areNumbers(next)) {
      // Concurrent changes of a pair of coordinates must leave a pair.
      Arrays.setAll(sources, index -> index);
      return sources;
    }
    Arrays.fill(sources, NONE);
    int start = 0;
    int oldEnd = old.size();
    int end = next.size();
    for (; start < Math.min(oldEnd, end) && old.get(start).equals(next.get(start)); start++) {
      sources[start] = start;
    }
    while (start < Math.min(oldEnd, end) && old.get(oldEnd - 1).equals(next.get(end - 1))) {
      sources[--end] = --oldEnd;
    }
    boolean[] isOldKept = new boolean[old.size()];
    int[] equals = new int[next.size()];
    Arrays.fill(equals, NONE);
    Map<Value, Deque<Integer>> unused = indexes(old, start, oldEnd);
    for (int i = start; i < end; i++) {
      Deque<Integer> equal = unused.get(next.get(i));
      if (equal != null && !equal.isEmpty()) {
        equals[i] = equal.remove();
        isOldKept[equals[i]] = true;
      }
    }
    keepLongestAscending(equals, sources);
    pairChanged(old, next, isOldKept, equals, sources);
    return sources;
  }

  private static boolean areNumbers(List<Value> values) {
    return values.stream().allMatch(value -> value.kind() == Value.Kind.NUMBER);
  }

  /** Copies a longest ascending subsequence of the pairs, by patience sorting. The other equal elements have moved. */
  private static void keepLongestAscending(int[] pairs, int[] sources) {
    int[] tails = new int[pairs.length];
    int[] previous = new int[pairs.length];
    int length = 0;
    for (int i = 0; i < pairs.length; i++) {
      int source = pairs[i];
      if (source != NONE) {
        int pile = LazyList.countWhile(length, each -> pairs[tails[each]] < source);
        previous[i] = pile == 0 ? NONE : tails[pile - 1];
        tails[pile] = i;
        length = Math.max(length, pile + 1);
      }
    }
    for (int i = length == 0 ? NONE : tails[length - 1]; i != NONE; i = previous[i]) {
      sources[i] = pairs[i];
    }
  }

  /** An element that only takes the place of another must not share its concurrent edits or its removal. */
  private static boolean continues(Value old, Value next) {
    if (old instanceof ObjectValue && next instanceof ObjectValue object) {
      return 2L * similarity(old, next) >= object.members().size();
    }
    return old instanceof ArrayValue && next instanceof ArrayValue;
  }

  /** In each gap between kept elements, pairs those that have no equal counterpart. */
  private static void pairChanged(
      List<Value> old, List<Value> next, boolean[] isOldKept, int[] equals, int[] sources) {
    long budget = MAX_COMPARED_WEIGHT;
    int oldStart = 0;
    for (int start = 0, end = 0; start <= next.size(); start = ++end) {
      while (end < next.size() && sources[end] == NONE) {
        end++;
      }
      int oldEnd = end == next.size() ? old.size() : sources[end];
      int[] gone = IntStream.range(oldStart, oldEnd).filter(i -> !isOldKept[i]).toArray();
      int[] come = IntStream.range(start, end).filter(i -> equals[i] == NONE).toArray();
      List<Value> candidates = Arrays.stream(gone).mapToObj(old::get).toList();
      List<Value> elements = Arrays.stream(come).mapToObj(next::get).toList();
      for (int i = 0, from = 0; i < come.length && from < gone.length; i++) {
        Value element = elements.get(i);
        int match = i;
        if (gone.length != come.length) {
          budget -= element.weight() * (gone.length + come.length);
          match = budget < 0 ? NONE : partnerOf(i, elements, candidates);
        }
        if (match >= from && continues(candidates.get(match), element)) {
          sources[come[i]] = gone[match];
          from = match + 1;
        }
      }
      oldStart = oldEnd + 1;
    }
  }
}
