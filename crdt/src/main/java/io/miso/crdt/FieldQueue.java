package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/** A persistent priority queue of map fields, ordered by time. */
final class FieldQueue {

  /** The fields that are due at one time, by hash. */
  private record Slot(long key, Trie<Name> fields) implements Trie.Entry {
    @Override
    public int count() {
      return fields.count();
    }

    @Override
    public long sum() {
      return 0;
    }
  }

  private record Name(long key, Field name, Trie<Name> others) implements Collisions.Entry<Name> {
    @Override
    public Name at(long place, Trie<Name> beside) {
      return new Name(place, name, beside);
    }

    @Override
    public int count() {
      return 1 + others.count();
    }

    @Override
    public long sum() {
      return 0;
    }
  }

  static final FieldQueue NONE = new FieldQueue(Trie.empty());

  private final Trie<Slot> all;

  private FieldQueue(Trie<Slot> all) {
    this.all = all;
  }

  /** Moves a field to another time. A field at {@link Deadlines#NEVER} is not in the queue. */
  FieldQueue moved(Field field, long beforeMs, long afterMs) {
    return beforeMs == afterMs ? this : without(field, beforeMs).with(field, afterMs);
  }

  private FieldQueue with(Field field, long atMs) {
    if (atMs == Deadlines.NEVER) {
      return this;
    }
    Trie<Name> fields = fieldsAt(atMs);
    Name name = new Name(field.hash(), field, Trie.empty());
    Name first = Collisions.plus(fields.get(name.key()), name);
    return new FieldQueue(all.plus(new Slot(key(atMs), fields.plus(first))));
  }

  private FieldQueue without(Field field, long atMs) {
    if (atMs == Deadlines.NEVER) {
      return this;
    }
    Trie<Name> fields = fieldsAt(atMs);
    long hash = field.hash();
    Name rest = Collisions.minus(fields.get(hash), field);
    Trie<Name> left = rest == null ? fields.minus(hash) : fields.plus(rest);
    return new FieldQueue(
        left.isEmpty() ? all.minus(key(atMs)) : all.plus(new Slot(key(atMs), left)));
  }

  private Trie<Name> fieldsAt(long atMs) {
    Slot slot = all.get(key(atMs));
    return slot == null ? Trie.empty() : slot.fields();
  }

  /** The trie's keys are unsigned. */
  private static long key(long atMs) {
    return Math.max(0, atMs);
  }

  /** Returns the earliest time, or {@link Deadlines#NEVER} if the queue is empty. */
  long first() {
    return all.isEmpty() ? Deadlines.NEVER : all.iterator().next().key();
  }

  /** Returns the earliest time after the given one, or {@link Deadlines#NEVER}. */
  long firstAfter(long timeMs) {
    Iterator<Slot> later = slots(timeMs, Deadlines.NEVER);
    return later.hasNext() ? later.next().key() : Deadlines.NEVER;
  }

  /** Returns the fields that are due by the given time. */
  List<Field> until(long timeMs) {
    return timeMs < first() ? List.of() : between(Long.MIN_VALUE, timeMs);
  }

  /** Returns the fields that are due after one time, and by another. */
  private List<Field> between(long afterMs, long untilMs) {
    List<Field> fields = new ArrayList<>();
    for (Iterator<Slot> due = slots(afterMs, untilMs); due.hasNext(); ) {
      Iterator<Name> names = due.next().fields().iterator();
      while (names.hasNext()) {
        Collisions.forEach(names.next(), each -> fields.add(each.name()));
      }
    }
    return fields;
  }

  private Iterator<Slot> slots(long afterMs, long untilMs) {
    return untilMs <= afterMs || untilMs < 0
        ? Collections.emptyIterator()
        : all.iterator(key(afterMs + 1), untilMs);
  }
}
