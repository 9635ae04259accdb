package io.miso.node.engine.object;

import java.util.ArrayDeque;
import java.util.Deque;

/** Tracks up to which number all local changes of one function in one shard have left their debouncers. */
final class UnsentNumbers {
  /** The unsent deltas whose changes all have numbers above one number. */
  static final class Group {
    private final long above;
    private int deltas;

    private Group(long above) {
      this.above = above;
    }
  }

  /** In ascending order, and none of them empty. */
  private final Deque<Group> groups = new ArrayDeque<>();

  /** Counts a delta until it is {@linkplain #remove removed}. The numbers of successive calls must not fall. */
  Group add(long above) {
    Group last = groups.peekLast();
    if (last == null || last.above != above) {
      assert last == null || last.above < above : "the numbers of a shard fall";
      last = new Group(above);
      groups.add(last);
    }
    last.deltas++;
    return last;
  }

  void remove(Group group) {
    if (--group.deltas == 0) {
      groups.remove(group);
    }
  }

  /** Returns the highest possible number if no delta is unsent. */
  long sentUpTo() {
    return groups.isEmpty() ? Long.MAX_VALUE : groups.element().above;
  }
}
