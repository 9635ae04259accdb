package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a {@link BoundedCounter} tells of a change: no more than it has to, and so much that whatever arrives of it makes a counter within its bound. */
class EscrowDeltaTest {

  private static final List<ReplicaId> ALL =
      List.of(new ReplicaId(1, 1, 1), new ReplicaId(2, 1, 1), new ReplicaId(3, 1, 1));
  private static final ReplicaId A = ALL.get(0);
  private static final ReplicaId B = ALL.get(1);

  /** How many changes the histories have that are tried one by one. */
  private static final int STEPS = 1 + Integer.getInteger("miso.steps", 4);

  /** Births that counted, were given rights, and gave some to another one. */
  @Test
  void incrementOfACounterThatManyBirthsUsed_isAsSmallAsThatOfANewOne() {
    BoundedCounter counter = BoundedCounter.empty().increment(A, 1_000).state();
    long alone = counter.increment(A, 1).delta().weight();
    for (int birth = 1; birth <= 300; birth++) {
      ReplicaId other = new ReplicaId(9, 9, birth);
      counter = counter.increment(other, 2).state();
      counter = counter.transfer(A, other, 1).orElseThrow().state();
      counter = counter.transfer(other, B, 1).orElseThrow().state();
    }
    assertThat(counter.increment(A, 1).delta().weight()).isEqualTo(alone);
    assertThat(counter.decrement(A, 700).orElseThrow().delta().weight()).isEqualTo(alone);
  }

  /**
   * A copy is the join of some deltas: of any, whatever order, loss and repetition make of them. So every short history is tried in which whoever changes
   * the counter has its own changes and got any of the others.
   */
  @Test
  void whateverArrivesOfAnyShortHistory_isWithinTheBound() {
    Set<Set<Change>> tried = new HashSet<>();
    explore(new Story(Set.of(), 0), STEPS, tried);
    assertThat(tried).hasSizeGreaterThan(1_000);
  }

  private static void explore(Story story, int steps, Set<Set<Change>> tried) {
    if (!tried.add(story.changes)) {
      return;
    }
    story.check();
    if (steps > 0) {
      for (ReplicaId author : ALL) {
        for (BoundedCounter copy : story.copiesOf(author)) {
          explore(story.and(author, copy.increment(author, 2), 2), steps - 1, tried);
          copy.decrement(author, 1)
              .ifPresent(sold -> explore(story.and(author, sold, -1), steps - 1, tried));
          for (ReplicaId to : ALL) {
            if (!to.equals(author)) {
              copy.transfer(author, to, 1)
                  .ifPresent(gift -> explore(story.and(author, gift, 0), steps - 1, tried));
            }
          }
        }
      }
    }
  }

  private record Change(ReplicaId author, BoundedCounter delta) {}

  /** Changes of one counter, and what they come to. */
  private record Story(Set<Change> changes, long counted) {

    Story and(ReplicaId author, Mutation<BoundedCounter> change, long more) {
      Set<Change> longer = new HashSet<>(changes);
      longer.add(new Change(author, change.delta()));
      return new Story(longer, counted + more);
    }

    /** What a replica may have: its own changes, and any of the others. Null for one that changes nothing. */
    Set<BoundedCounter> copiesOf(@Nullable ReplicaId replica) {
      Set<BoundedCounter> copies = Set.of(BoundedCounter.empty());
      for (Change change : changes) {
        Set<BoundedCounter> more = new HashSet<>();
        copies.forEach(copy -> more.add(copy.join(change.delta)));
        if (!change.author.equals(replica)) {
          more.addAll(copies);
        }
        copies = more;
      }
      return copies;
    }

    void check() {
      BoundedCounter all = BoundedCounter.empty();
      for (Change change : changes) {
        all = all.join(change.delta);
      }
      assertThat(all.value()).isEqualTo(counted);
      copiesOf(null).forEach(EscrowDeltaTest::checkBound);
      for (ReplicaId replica : ALL) {
        for (BoundedCounter copy : copiesOf(replica)) {
          assertThat(copy.rights(replica)).isLessThanOrEqualTo(all.rights(replica));
        }
      }
    }
  }

  private static void checkBound(BoundedCounter copy) {
    long rights = 0;
    for (ReplicaId replica : ALL) {
      assertThat(copy.rights(replica)).as("rights of %s in %s", replica, copy).isNotNegative();
      rights += copy.rights(replica);
    }
    assertThat(copy.value()).isEqualTo(rights);
  }
}
