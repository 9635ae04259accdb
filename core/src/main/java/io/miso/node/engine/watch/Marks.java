package io.miso.node.engine.watch;

import java.util.ArrayList;
import java.util.List;

/** The marks of those who watch one copy. Thread-safe. */
public final class Marks {
  private volatile List<Mark> marks = List.of();

  /** The copy can be seen in another state: told only after that, see {@link Mark}. */
  public void set() {
    List<Mark> watched = marks;
    if (!watched.isEmpty()) {
      watched.forEach(Mark::set);
    }
  }

  /** Whether nobody watches the copy now. */
  public boolean isEmpty() {
    return marks.isEmpty();
  }

  /** The mark of a watch; a new one where it has none. */
  synchronized Mark of(Watch watch, Watchable copy) {
    for (Mark known : marks) {
      if (known.watch() == watch) {
        return known;
      }
    }
    Mark mark = new Mark(watch, copy);
    List<Mark> more = new ArrayList<>(marks);
    more.add(mark);
    marks = List.copyOf(more);
    return mark;
  }

  synchronized void remove(Watch watch) {
    marks = marks.stream().filter(mark -> mark.watch() != watch).toList();
  }
}
