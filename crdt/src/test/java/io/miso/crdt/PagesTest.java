package io.miso.crdt;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.page.PageFile;
import io.miso.crdt.page.PageTree;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the layers of a paged collection with plain sorted collections. */
class PagesTest {
  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);

  @Test
  void everyVersionOfATree_keepsItsRows_throughSavesAndSweeps() {
    Cases.forAll(getClass(), "everyVersionOfATree", random -> {
      MemoryMedium medium = new MemoryMedium();
      PageTree tree =
          PageTree.empty(new PageTree.Shape(64 << random.nextInt(7), LiveCodec::sequence));
      NavigableSet<Long> model = new TreeSet<>();
      for (int round = 0; round < 8; round++) {
        PageTree earlier = tree;
        NavigableSet<Long> earlierModel = new TreeSet<>(model);
        for (int step = 0; step < 60; step++) {
          long key = random.nextInt(150);
          if (model.remove(key)) {
            tree = tree.remove(LiveCodec.key(key), key);
          } else if (round < 5 && model.add(key)) {
            tree = tree.insert(
                LiveCodec.key(key), new byte[random.nextInt(200) == 0 ? 70_000 : 8], key);
          }
        }
        medium.file.spill(List.of(random.nextBoolean() ? tree : earlier));
        assertHas(tree, model, random.nextInt(150));
        assertHas(earlier, earlierModel, random.nextInt(150));
        tree.diff(
            earlier,
            row -> earlierModel.remove(LiveCodec.sequence(row)),
            row -> earlierModel.add(LiveCodec.sequence(row)));
        assertThat(earlierModel).isEqualTo(model);
      }
    });
  }

  @Test
  void removalOfManyRows_leavesTheOthers() {
    Cases.forAll(getClass(), "removalOfManyRows", random -> {
      MemoryMedium medium = new MemoryMedium();
      PageTree tree =
          PageTree.empty(new PageTree.Shape(64 << random.nextInt(7), LiveCodec::sequence));
      NavigableSet<Long> model = new TreeSet<>();
      for (int round = 0; round < 4; round++) {
        for (int step = 0; step < 150; step++) {
          long key = random.nextInt(300);
          if (model.add(key)) {
            tree =
                tree.insert(LiveCodec.key(key), new byte[random.nextInt(50) == 0 ? 5_000 : 8], key);
          }
        }
        medium.file.spill(List.of(tree));
        int percent = random.nextInt(130);
        List<Long> removed = model.tailSet((long) random.nextInt(-100, 300)).stream()
            .filter(key -> random.nextInt(100) < percent)
            .toList();

        tree = tree.removeAll(removed.stream().map(LiveCodec::key).toList(), removed::get);

        removed.forEach(model::remove);
        assertHas(tree, model, random.nextInt(300));
      }
    });
  }

  private static void assertHas(PageTree tree, NavigableSet<Long> model, long key) {
    Set<Long> below = model.headSet(key);
    // These come first, because reading all rows merges the patches.
    assertThat(tree.rank(LiveCodec.key(key))).isEqualTo(below.size());
    assertThat(IntStream.range(0, tree.size())
            .mapToObj(rank -> LiveCodec.sequence(tree.rows().get(rank)))
            .toList())
        .isEqualTo(List.copyOf(model));
    assertThat(tree.rows().stream().map(LiveCodec::sequence).toList())
        .isEqualTo(List.copyOf(model));
    assertThat(tree.get(LiveCodec.key(key)) != null).isEqualTo(model.contains(key));
    assertThat(tree.sum(0, below.size()))
        .isEqualTo(below.stream().mapToLong(each -> each).sum());
  }

  @Test
  void scatteredChanges_areSavedAsPatches() {
    MemoryMedium medium = new MemoryMedium();
    PageTree tree = PageTree.empty(new PageTree.Shape(4_096, row -> 0));
    for (int key = 0; key < 10_000; key++) {
      tree = tree.insert(LiveCodec.key(key), new byte[30], 0);
    }
    medium.file.spill(List.of(tree));
    long whole = medium.writtenBytes;

    for (int key = 0; key < 10_000; key += 100) {
      tree = tree.replace(LiveCodec.key(key), new byte[] {7});
    }
    medium.file.spill(List.of(tree));

    assertThat(medium.writtenBytes - whole).isLessThan(whole / 20);
    assertThat(tree.rows())
        .hasSize(10_000)
        .filteredOn(row -> row.value().readByte() == 7)
        .hasSize(100);
  }

  @Test
  void stateWithoutAWriter_followsTheChangesOfTheState() {
    Cases.forAll(getClass(), "stateWithoutAWriter", random -> {
      ORSet set = ORSet.empty();
      for (int step = 0; step < 120; step++) {
        Value member = Value.of(random.nextInt(60) + "x".repeat(80));
        set = (random.nextInt(5) == 0
                ? set.remove(member)
                : set.add(random.nextBoolean() ? A : B, member))
            .state();
        if (random.nextInt(4) == 0) {
          Map<Dot, Value> expected = new HashMap<>(set.liveDots());
          expected.keySet().removeIf(dot -> dot.replica().equals(A));
          assertThat(set.without(Set.of(A)).liveDots()).isEqualTo(expected);
        }
      }
    });
  }

  @Test
  void purgeOfFields_isADelta_butThatOfAWriterIsNot() {
    CountingMap hash = CountingMap.empty();
    for (int i = 0; i < 200; i++) {
      hash = hash.put(i % 2 == 0 ? A : B, i, Value.of(i), Value.of("value")).state();
    }
    hash = hash.expire(A, 0, Value.of(7), 1_000).state();
    CountingMap purged = hash.cleared(2_000);

    assertThat(hash.join((CountingMap) requireNonNull(PagedState.deltaBetween(hash, purged)))
            .size())
        .isEqualTo(199);
    assertThat((Object) PagedState.deltaBetween(hash, hash.without(Set.of(B)))).isNull();
  }

  @Test
  void sortKeys_haveTheOrderOfTheirValues() {
    Cases.forAll(getClass(), "sortKeys_haveTheOrderOfTheirValues", random -> {
      for (int pair = 0; pair < 50; pair++) {
        Value one = RandomValues.value(random);
        Value other = RandomValues.value(random);
        assertThat(Integer.signum(Arrays.compareUnsigned(SortKeys.of(one), SortKeys.of(other))))
            .as("%s and %s", one, other)
            .isEqualTo(Integer.signum(one.compareTo(other)));
      }
    });
  }

  @Test
  void longMembersWithCommonPrefixes_keepTheirOrder() {
    Cases.forAll(getClass(), "longMembersWithCommonPrefixes", random -> {
      ScoredSet set = ScoredSet.empty();
      NavigableSet<Value> model = new TreeSet<>();
      for (int step = 0; step < 100; step++) {
        Value member = Value.of("a".repeat(20 * random.nextInt(5))
            + random.nextInt(6)
            + "z".repeat(40 * random.nextInt(3)));
        boolean isNew = !model.remove(member) && model.add(member);
        set = (isNew ? set.put(A, step, member, 1) : set.remove(A, member)).state();
        assertThat(set.rank(member)).isEqualTo(isNew ? model.headSet(member).size() : -1);
      }
      assertThat(set.storedKeys()).isEqualTo(List.copyOf(model));
      assertThat(Set.copyOf(set.scan(0, 100).elements())).isEqualTo(Set.copyOf(set.members()));
    });
  }

  @Test
  void rebuiltIndexes_needNoCopyOfTheElements() {
    ScoredSet ofA = ScoredSet.empty();
    ScoredSet ofB = ScoredSet.empty();
    for (int i = 0; i < 200; i++) {
      ofA = ofA.put(A, i, Value.of(i + "x".repeat(1_000)), -i).state();
      ofB = ofB.increment(B, i, Value.of(2 * i + "x".repeat(1_000)), 1).state();
    }
    ScoredSet set = ofA.join(ofB);
    PagedState paged = PagedState.of(set);
    MemoryMedium medium = new MemoryMedium();
    medium.file.spill(paged.trees());
    long whole = medium.writtenBytes;

    PagedState rebuilt = PagedState.of(paged.reindexed());
    medium.file.spill(rebuilt.trees());

    assertThat(medium.writtenBytes - whole).isLessThan(whole / 5);
    ScoredSet opened =
        (ScoredSet) PagedState.open(rebuilt.header(), rebuilt.root(medium.file), medium.file);
    assertThat(opened).isEqualTo(set);
    assertThat(opened.members()).hasSize(300).isEqualTo(set.members());
    assertThat(opened.storedKeys()).isEqualTo(set.storedKeys());
    assertThat(opened.scan(0, 300).elements()).containsExactlyInAnyOrderElementsOf(set.members());
  }

  @Test
  void root_keepsTheCountOfDisplacedTimes() {
    ORSet set = ORSet.empty().add(A, Value.of("2027-01-02T09:00+01:00")).state();
    for (int i = 0; i < 200; i++) {
      set = set.add(A, Value.of(i)).state();
    }
    PagedState paged = PagedState.of(set);
    PageFile file = new MemoryMedium().file;
    file.spill(paged.trees());

    ORSet opened = (ORSet) PagedState.open(paged.header(), paged.root(file), file);
    assertThat(opened.keyIndex().hasDisplacedTimes()).isTrue();
  }
}
