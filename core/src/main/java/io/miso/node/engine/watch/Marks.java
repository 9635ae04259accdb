package io.miso.node.engine.watch;

import java.util.ArrayList;
import java.util.List;

/** The marks of all watches on one replica. Thread-safe. */
public final class Marks {
  private volatile List<Mark> marks = List.of();

  /** Sets all marks. Call this only after the new state is visible; see {@link Mark}. */
  public void set() {
    List<Mark> watched = marks;
    if (!watched.isEmpty()) {
      watched.forEach(Mark::set);
    }
  }

  /** Returns true if the replica has no watches. */
  public boolean isEmpty() {
    return marks.isEmpty();
  }

  /** Returns the mark of a watch on a replica, creating it if necessary. */
  static Mark attach(Watch watch, Watchable copy) {
    while (true) {
      Marks marks = copy.marks();
      Mark mark = marks.of(watch, copy);
      // The replica may have discarded its marks while they were empty.
      if (marks.equals(copy.marks())) {
        return mark;
      }
    }
  }

  private synchronized Mark of(Watch watch, Watchable copy) {
    for (Mark known : marks) {
      if (known.watch() == watch) {
        return known;
      }
    }
    Mark mark = new Mark(watch, copy);
    watch.account(Watch.MARK_BYTES);
    List<Mark> more = new ArrayList<>(marks);
    more.add(mark);
    marks = List.copyOf(more);
    return mark;
  }

  void dropped() {
    marks.forEach(Mark::dropped);
  }

  synchronized void remove(Watch watch) {
    marks = marks.stream().filter(mark -> mark.watch() != watch).toList();
  }
}
