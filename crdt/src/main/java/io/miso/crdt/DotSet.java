package io.miso.crdt;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, non-empty set of dots, held per value in the index of {@link Writes}. Nearly every
 * value has one dot, so a single dot is its own set and needs no extra memory. A value has more
 * dots only if replicas wrote it concurrently.
 */
sealed interface DotSet permits Dot, DotSet.Several {

  /** Two dots or more. */
  record Several(Dots<Member> members) implements DotSet {}

  /** A dot without a payload. */
  record Member(Dot dot) implements Dots.Entry {
    @Override
    public long sum() {
      return 0;
    }
  }

  /** Returns the set of these dots, which must be non-empty and strictly ascending. */
  static DotSet ofAscending(List<Dot> dots) {
    return dots.size() == 1
        ? dots.get(0)
        : new Several(Dots.ofAscending(dots.stream().map(Member::new).toList()));
  }

  /** Returns the dots in order, or an empty collection for null. */
  static Collection<Dot> dots(@Nullable DotSet set) {
    if (set instanceof Dot dot) {
      return List.of(dot);
    }
    return set instanceof Several several ? several.members().toList() : List.of();
  }

  static DotSet with(@Nullable DotSet set, Dot added) {
    if (set == null || set.equals(added)) {
      return added;
    }
    Dots<Member> members = set instanceof Several several
        ? several.members()
        : Dots.<Member>empty().plus(new Member((Dot) set));
    return new Several(members.plus(new Member(added)));
  }

  /** Removes a dot that is in the set. Returns null if it was the last one. */
  static @Nullable DotSet without(DotSet set, Dot removed) {
    if (!(set instanceof Several several)) {
      return null;
    }
    Dots<Member> rest = several.members().minus(removed);
    return rest.size() == 1 ? rest.iterator().next().dot() : new Several(rest);
  }
}
