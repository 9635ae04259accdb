package io.miso.crdt;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, persistent map from fields to stores, keyed by the field's hash. It sums the
 * digests of the dotless data, each combined with its field by {@link #placed}.
 */
final class FieldTable implements KeyIndex {

  /**
   * A field and its store.
   *
   * @param key the hash of the field
   * @param own the contribution of the field's counters to the digest
   */
  private record Slot(long key, Field field, Store<?> store, Trie<Slot> others, long own)
      implements Collisions.Entry<Slot> {

    static Slot of(long hash, Field field, Store<?> store) {
      return new Slot(hash, field, store, Trie.empty(), placed(hash, store.countersDigest()));
    }

    @Override
    public Field name() {
      return field;
    }

    @Override
    public Slot at(long place, Trie<Slot> beside) {
      return new Slot(place, field, store, beside, own);
    }

    @Override
    public long sum() {
      return own + others.sum();
    }

    @Override
    public int count() {
      return 1 + others.count();
    }
  }

  static final FieldTable EMPTY = new FieldTable(Trie.empty(), null, 0);

  private final Trie<Slot> slots;
  private final @Nullable Ordering<Slot, Field> ordering;
  private final int displacedFields;

  /** @param before the ordering of the table that this one derives from */
  private FieldTable(
      Trie<Slot> slots, @Nullable Ordering<Slot, Field> before, int displacedFields) {
    this.slots = slots;
    this.ordering = Ordering.after(before, slots.count());
    this.displacedFields = displacedFields;
  }

  /**
   * Combines a digest with its field; 0 stays 0. It hashes both, because a product would ignore the
   * order of the fields on a path through nested maps.
   */
  static long placed(long field, long sum) {
    return sum == 0 ? 0 : Hash.of(field, sum);
  }

  @Nullable
  Store<?> find(Field field) {
    Slot slot = Collisions.find(slots.get(field.hash()), field);
    return slot == null ? null : slot.store();
  }

  /** Returns a table with the field's store replaced. An empty store removes the field. */
  FieldTable with(Field field, Store<?> store) {
    long hash = field.hash();
    Slot first = slots.get(hash);
    Slot changed = store.breadth() == 0
        ? Collisions.minus(first, field)
        : Collisions.plus(first, Slot.of(hash, field, store));
    Trie<Slot> next = changed == null ? slots.minus(hash) : slots.plus(changed);
    int growth = next.count() - slots.count();
    return new FieldTable(
        next,
        ordering,
        displacedFields + (growth != 0 && DisplacedTimes.occurIn(field.key()) ? growth : 0));
  }

  /** Visits the fields in an unspecified order. */
  void forEach(BiConsumer<Field, Store<?>> action) {
    for (Slot first : slots) {
      Collisions.forEach(first, slot -> action.accept(slot.field(), slot.store()));
    }
  }

  /** See {@link ORMap#forEachChanged}. */
  void forEachChanged(FieldTable before, Consumer<Field> action) {
    Collisions.forEachChanged(before.slots, slots, slot -> action.accept(slot.field()));
  }

  /** All fields in order; see {@link Ordering}. */
  List<Field> ordered() {
    return Ordering.names(ordering, slots);
  }

  @Override
  public int countBelow(Value bound) {
    List<Field> fields = ordered();
    return LazyList.countWhile(fields.size(), rank -> fields.get(rank).key().compareTo(bound) < 0);
  }

  @Override
  public boolean hasDisplacedTimes() {
    return displacedFields > 0;
  }

  /** Returns the number of non-empty fields. */
  int count() {
    return slots.count();
  }

  /** Returns the digest of the dotless data. */
  long sum() {
    return slots.sum();
  }

  /**
   * Returns the digest of the dotless data in the fields with hashes from first to last, inclusive.
   */
  long sum(long first, long last) {
    return slots.sum(first, last);
  }

  /** Partitions the fields by hash into parts of at most the given size. */
  void cut(int atMost, Trie.Part part) {
    slots.cut(atMost, part);
  }
}
