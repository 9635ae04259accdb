package io.miso.crdt;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An inner node of a {@link Trie}. It holds the parts whose keys share all but the lowest
 * {@code shift + 5} bits, indexed by the next five bits, and has at least two slots. A part is an
 * entry or a node; the methods accept either.
 */
final class TrieNode {

  private static final int BITS = 5;
  private static final int MASK = (1 << BITS) - 1;

  /**
   * The prefix, with {@code shift / 5} packed into its five lowest bits, which a prefix never uses.
   * A separate field would make a node a fifth larger.
   */
  private final long place;

  private final int bitmap;
  private final Object[] slots;
  private final int count;
  private final long sum;

  private TrieNode(long place, int bitmap, Object[] slots, int count, long sum) {
    this.place = place;
    this.bitmap = bitmap;
    this.slots = slots;
    this.count = count;
    this.sum = sum;
  }

  /** Creates the node with a shift that covers a key. */
  static TrieNode of(long key, int shift, int bitmap, Object[] slots, int count, long sum) {
    return new TrieNode(place(key, shift), bitmap, slots, count, sum);
  }

  private static long place(long key, int shift) {
    return (key & ~span(shift)) | (shift / BITS);
  }

  private long prefix() {
    return place & ~MASK;
  }

  int shift() {
    return ((int) place & MASK) * BITS;
  }

  private TrieNode with(int changedBitmap, Object[] changedSlots, int counted, long summed) {
    return new TrieNode(place, changedBitmap, changedSlots, count + counted, sum + summed);
  }

  /** Builds a part from at least one entry, with strictly ascending keys. */
  static Object ofAscending(List<? extends Trie.Entry> entries, int start, int end) {
    Trie.Entry first = entries.get(start);
    if (end - start == 1) {
      return first;
    }
    int shift = shiftBetween(first.key(), entries.get(end - 1).key());
    Object[] slots = new Object[Math.min(end - start, 1 << BITS)];
    int used = 0;
    int bitmap = 0;
    int counted = 0;
    long summed = 0;
    for (int from = start, to = start; from < end; from = to) {
      int bit = bit(entries.get(from).key(), shift);
      while (to < end && bit(entries.get(to).key(), shift) == bit) {
        to++;
      }
      Object part = ofAscending(entries, from, to);
      slots[used++] = part;
      bitmap |= bit;
      counted += count(part);
      summed += sum(part);
    }
    Object[] exact = used == slots.length ? slots : Arrays.copyOf(slots, used);
    return new TrieNode(place(first.key(), shift), bitmap, exact, counted, summed);
  }

  static Object plus(Object at, Trie.Entry entry) {
    if (at instanceof TrieNode node && node.covers(entry.key())) {
      return node.plus(entry);
    }
    long key = first(at);
    if (!(at instanceof TrieNode) && key == entry.key()) {
      return entry;
    }
    int shift = shiftBetween(key, entry.key());
    int present = bit(key, shift);
    int added = bit(entry.key(), shift);
    Object[] slots = Integer.compareUnsigned(present, added) < 0
        ? new Object[] {at, entry}
        : new Object[] {entry, at};
    return new TrieNode(
        place(key, shift),
        present | added,
        slots,
        count(at) + entry.count(),
        sum(at) + entry.sum());
  }

  private TrieNode plus(Trie.Entry entry) {
    int bit = bit(entry.key(), shift());
    int index = index(entry.key());
    if ((bitmap & bit) != 0) {
      return replaced(index, plus(slots[index], entry));
    }
    Object[] more = new Object[slots.length + 1];
    System.arraycopy(slots, 0, more, 0, index);
    System.arraycopy(slots, index, more, index + 1, slots.length - index);
    more[index] = entry;
    return with(bitmap | bit, more, entry.count(), entry.sum());
  }

  private TrieNode replaced(int index, Object part) {
    Object before = slots[index];
    Object[] changed = slots.clone();
    changed[index] = part;
    return with(bitmap, changed, count(part) - count(before), sum(part) - sum(before));
  }

  /**
   * Removes a key from a part. Returns the same instance if the key is absent, and null if the part
   * becomes empty.
   */
  static @Nullable Object minus(Object at, long key) {
    if (at instanceof TrieNode node) {
      return node.covers(key) ? node.minus(key) : node;
    }
    return first(at) == key ? null : at;
  }

  @SuppressWarnings("ReferenceEquality") // the same instance: nothing changed
  private Object minus(long key) {
    int bit = bit(key, shift());
    if ((bitmap & bit) == 0) {
      return this;
    }
    int index = index(key);
    Object before = slots[index];
    Object rest = minus(before, key);
    if (rest == before) {
      return this;
    }
    if (rest != null) {
      return replaced(index, rest);
    }
    if (slots.length == 2) {
      return slots[1 - index];
    }
    Object[] fewer = new Object[slots.length - 1];
    System.arraycopy(slots, 0, fewer, 0, index);
    System.arraycopy(slots, index + 1, fewer, index, fewer.length - index);
    return with(bitmap & ~bit, fewer, -count(before), -sum(before));
  }

  /** Returns the sum of a part's entries with keys from first to last, inclusive. */
  static long sum(Object at, long first, long last) {
    if (isWithin(first(at), first, last) && isWithin(last(at), first, last)) {
      return sum(at);
    }
    long sum = 0;
    if (at instanceof TrieNode node && node.overlaps(first, last)) {
      for (Object slot : node.slots) {
        sum += sum(slot, first, last);
      }
    }
    return sum;
  }

  /** Returns the total count of a part's entries with keys from first to last, inclusive. */
  static int count(Object at, long first, long last) {
    if (isWithin(first(at), first, last) && isWithin(last(at), first, last)) {
      return count(at);
    }
    int count = 0;
    if (at instanceof TrieNode node && node.overlaps(first, last)) {
      for (Object slot : node.slots) {
        count += count(slot, first, last);
      }
    }
    return count;
  }

  /** Returns the entry for a key in a part, or null if there is none. */
  static Trie.@Nullable Entry get(@Nullable Object part, long key) {
    Object at = part;
    while (at instanceof TrieNode node) {
      at = node.covers(key) ? node.child(key) : null;
    }
    return at != null && first(at) == key ? (Trie.Entry) at : null;
  }

  /** Visits the entries of a part that are not in another part, comparing by identity. */
  @SuppressWarnings("ReferenceEquality") // the same instance: nothing new
  static void forEachNew(Object part, @Nullable Object other, Consumer<Trie.Entry> action) {
    Object before = other;
    if (part instanceof TrieNode node) {
      while (before instanceof TrieNode wider && wider.shift() > node.shift()) {
        before = wider.covers(node.prefix()) ? wider.child(node.prefix()) : null;
      }
      if (before instanceof TrieNode twin && twin.place == node.place) {
        node.forEachNewBeside(twin, action);
      } else {
        for (Object slot : node.slots) {
          forEachNew(slot, before, action);
        }
      }
    } else if (get(before, first(part)) != part) {
      action.accept((Trie.Entry) part);
    }
  }

  /** Compares this node with another version of it. Shared parts are skipped without being read. */
  @SuppressWarnings("ReferenceEquality") // a shared part is the same instance
  private void forEachNewBeside(TrieNode twin, Consumer<Trie.Entry> action) {
    int index = 0;
    for (int rest = twin == this ? 0 : bitmap; rest != 0; rest &= rest - 1) {
      int bit = Integer.lowestOneBit(rest);
      Object part = slots[index++];
      Object before =
          (twin.bitmap & bit) == 0 ? null : twin.slots[Integer.bitCount(twin.bitmap & (bit - 1))];
      if (part != before) {
        forEachNew(part, before, action);
      }
    }
  }

  static void cut(Object at, int atMost, Trie.Part part) {
    if (at instanceof TrieNode node && node.count > atMost) {
      for (Object slot : node.slots) {
        cut(slot, atMost, part);
      }
    } else {
      part.accept(first(at), last(at), count(at), sum(at));
    }
  }

  static int count(Object at) {
    return at instanceof TrieNode node ? node.count : ((Trie.Entry) at).count();
  }

  static long sum(Object at) {
    return at instanceof TrieNode node ? node.sum : ((Trie.Entry) at).sum();
  }

  /** Returns the lowest key that a node can hold, or the key of an entry. */
  static long first(Object at) {
    return at instanceof TrieNode node ? node.prefix() : ((Trie.Entry) at).key();
  }

  private static long last(Object at) {
    return at instanceof TrieNode node
        ? node.prefix() | span(node.shift())
        : ((Trie.Entry) at).key();
  }

  boolean covers(long key) {
    return ((key ^ prefix()) & ~span(shift())) == 0;
  }

  boolean overlaps(long first, long last) {
    return Long.compareUnsigned(prefix(), last) <= 0
        && Long.compareUnsigned(first, last(this)) <= 0;
  }

  static boolean isWithin(long key, long first, long last) {
    return Long.compareUnsigned(first, key) <= 0 && Long.compareUnsigned(key, last) <= 0;
  }

  int bitmap() {
    return bitmap;
  }

  int size() {
    return slots.length;
  }

  Object slot(int index) {
    return slots[index];
  }

  /** Returns the index of the first slot at or after a key that this node covers. */
  int index(long key) {
    return Integer.bitCount(bitmap & (bit(key, shift()) - 1));
  }

  /** Returns the child for a key that this node covers, or null if the slot is empty. */
  @Nullable
  Object child(long key) {
    return (bitmap & bit(key, shift())) == 0 ? null : slots[index(key)];
  }

  /** Returns the shift of the highest five-bit group in which two distinct keys differ. */
  static int shiftBetween(long one, long other) {
    int highest = Long.SIZE - 1 - Long.numberOfLeadingZeros(one ^ other);
    return highest - highest % BITS;
  }

  static int bit(long key, int shift) {
    return 1 << ((key >>> shift) & MASK);
  }

  /** Returns the mask of the key bits that are not in the prefix of a node with this shift. */
  private static long span(int shift) {
    return shift + BITS >= Long.SIZE ? -1 : (1L << (shift + BITS)) - 1;
  }

  /** Visits the entries of a part in order. */
  @SuppressWarnings("unchecked") // only entries of this type are added
  static <E> void forEachEntry(Object at, Consumer<? super E> action) {
    if (at instanceof TrieNode node) {
      for (Object slot : node.slots) {
        TrieNode.<E>forEachEntry(slot, action);
      }
    } else {
      action.accept((E) at);
    }
  }

  /** Returns the most nodes that a path from this one can have. */
  int maxDepth() {
    return shift() / BITS + 1;
  }
}
