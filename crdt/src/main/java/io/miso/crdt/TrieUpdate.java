package io.miso.crdt;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds or removes many entries of a {@link Trie} in one pass. A part is an entry or a {@link TrieNode}. */
final class TrieUpdate {

  private final long[] keys;
  private final @Nullable List<? extends Trie.Entry> entries;

  /**
   * @param keys strictly ascending
   * @param entries the entries to add, one for each key; null to remove the keys
   */
  TrieUpdate(long[] keys, @Nullable List<? extends Trie.Entry> entries) {
    this.keys = keys;
    this.entries = entries;
  }

  /** Returns the changed part, or null if it is empty. */
  @Nullable
  Object applyTo(@Nullable Object root) {
    return keys.length == 0 ? root : apply(root, 0, keys.length);
  }

  private @Nullable Object apply(@Nullable Object part, int from, int to) {
    if (part == null) {
      return entries == null ? null : TrieNode.ofAscending(entries.subList(from, to));
    }
    if (to - from > 1) {
      return applyToChildren(part, from, to);
    }
    return entries == null
        ? TrieNode.minus(part, keys[from])
        : TrieNode.plus(part, entries.get(from));
  }

  /** Builds the lowest node that covers the part and the keys. The part is either replaced by that node, or becomes one of its children. */
  private @Nullable Object applyToChildren(Object part, int from, int to) {
    int shift = coveringShift(part, keys[from], keys[to - 1]);
    TrieNode replaced = part instanceof TrieNode node && node.shift() == shift ? node : null;
    int present = replaced == null ? TrieNode.bit(TrieNode.first(part), shift) : replaced.bitmap();
    Object[] children = new Object[Math.min(Integer.SIZE, Integer.bitCount(present) + to - from)];
    int used = 0;
    int bitmap = 0;
    int count = TrieNode.count(part);
    long sum = TrieNode.sum(part);
    int next = from;
    for (int index = 0; present != 0 || next < to; ) {
      int bit = Integer.lowestOneBit(present | (next < to ? TrieNode.bit(keys[next], shift) : 0));
      Object child = (present & bit) == 0 ? null : replaced == null ? part : replaced.slot(index++);
      present &= ~bit;
      int first = next;
      while (next < to && TrieNode.bit(keys[next], shift) == bit) {
        next++;
      }
      if (first < next) {
        Object changed = apply(child, first, next);
        count += countOf(changed) - countOf(child);
        sum += sumOf(changed) - sumOf(child);
        child = changed;
      }
      if (child != null) {
        children[used++] = child;
        bitmap |= bit;
      }
    }
    if (used < 2) {
      return used == 0 ? null : children[0];
    }
    Object[] exact = used == children.length ? children : Arrays.copyOf(children, used);
    return TrieNode.of(keys[from], shift, bitmap, exact, count, sum);
  }

  private static int coveringShift(Object part, long lowest, long highest) {
    int shift = TrieNode.shiftBetween(lowest, highest);
    if (TrieNode.first(part) != lowest) {
      shift = Math.max(shift, TrieNode.shiftBetween(TrieNode.first(part), lowest));
    }
    return part instanceof TrieNode node ? Math.max(shift, node.shift()) : shift;
  }

  private static int countOf(@Nullable Object part) {
    return part == null ? 0 : TrieNode.count(part);
  }

  private static long sumOf(@Nullable Object part) {
    return part == null ? 0 : TrieNode.sum(part);
  }
}
