package io.miso.crdt;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import io.miso.crdt.page.PageLimits;
import io.miso.crdt.page.PageTree;
import io.miso.crdt.page.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** Compares an index that has several levels with a sorted map. */
class IndexLevelsTest {
  private static final String TINY_PAGES = "io.miso.tiny-pages";

  /** An index and its model. The value of a row is a position in the list of all keys so far. */
  private static final class Index {
    private final MemoryMedium medium;
    private final int topRows;
    private final List<byte[]> wholeKeys = new ArrayList<>();
    private final NavigableMap<byte[], Integer> model = new TreeMap<>(Arrays::compareUnsigned);
    private IndexTree tree = IndexTree.EMPTY;

    private Index(int topRows, long cacheBytes) {
      this.topRows = topRows;
      this.medium = new MemoryMedium(cacheBytes);
    }

    private byte[] wholeKey(Row row) {
      return wholeKeys.get(row.value().readCount());
    }

    private void put(byte[] key) {
      Row candidate = tree.candidate(key);
      boolean isFound = candidate != null && Arrays.equals(wholeKey(candidate), key);
      byte[] value = new ByteWriter(3).putVarint(wholeKeys.size()).toArray();
      assertThat(model.put(key, wholeKeys.size()) != null).isEqualTo(isFound);
      wholeKeys.add(key);
      tree = isFound
          ? tree.replace(key, value)
          : tree.insert(key, value, this::wholeKey).merged(topRows);
    }

    private void remove(byte[] key) {
      model.remove(key);
      tree = tree.remove(key);
    }

    private void removeAll(List<byte[]> keys) {
      keys.forEach(model::remove);
      tree = tree.removeAll(new ArrayList<>(keys.stream().map(tree::stored).toList()));
    }

    private void save() {
      medium.file.spill(tree.tree().trees());
    }

    private void reopen() {
      save();
      ByteWriter out = new ByteWriter(64);
      tree.writeTop(medium.file, out);
      tree.tree().writeLevels(medium.file, out);
      ByteReader in = new ByteReader(out.toArray());
      tree = IndexTree.readTop(medium.file, in).readLevels(medium.file, in);
    }

    private long storedBytes() {
      return tree.tree().trees().stream().mapToLong(PageTree::storedBytes).sum();
    }
  }

  /** Short and long keys, random and with common prefixes. */
  private static byte[] key(Random random, int kinds) {
    String number = Integer.toString(random.nextInt(4_000), 3);
    return SortKeys.of(Value.of(
        switch (random.nextInt(kinds)) {
          case 0 -> number;
          case 1 -> Long.toString(random.nextLong(), 36) + "z".repeat(60);
          case 2 -> number + "z".repeat(60);
          default -> "a".repeat(30 * random.nextInt(4)) + number + "1".repeat(random.nextInt(60));
        }));
  }

  @Test
  void index_keepsItsRows_throughMergesRemovalsAndRestarts() {
    Cases.forAll(getClass(), "index_keepsItsRows", random -> {
      Index index = new Index(1 + random.nextInt(40), 1 << 20);
      for (int round = 0; round < 4; round++) {
        int kinds = 1 + random.nextInt(4);
        for (int step = 0; step < 300; step++) {
          byte[] existing = index.model.ceilingKey(key(random, kinds));
          if (existing != null && random.nextInt(6) == 0) {
            index.remove(existing);
          } else {
            index.put(key(random, kinds));
          }
        }
        if (random.nextInt(3) == 0) {
          int percent = random.nextInt(130);
          index.removeAll(index.model.tailMap(key(random, kinds)).keySet().stream()
              .filter(key -> random.nextInt(100) < percent)
              .toList());
        }
        if (random.nextBoolean()) {
          index.reopen();
        }
        assertMatchesModel(index, random);
      }
    });
  }

  private static void assertMatchesModel(Index index, Random random) {
    List<Integer> values = List.copyOf(index.model.values());
    List<Row> rows = index.tree.tree().rows();
    assertThat(rows.stream().map(row -> row.value().readCount()).toList()).isEqualTo(values);
    List<Integer> found = new ArrayList<>();
    for (int rank = rows.size() - 1; rank >= 0; rank--) {
      found.add(0, rows.get(rank).value().readCount());
    }
    assertThat(found).isEqualTo(values);
    assertThat(index.model.keySet().stream()
            .map(key -> requireNonNull(index.tree.candidate(key)).value().readCount())
            .toList())
        .isEqualTo(values);
    for (int i = 0; i < 20 && !values.isEmpty(); i++) {
      int rank = random.nextInt(values.size());
      assertThat(rows.get(rank).value().readCount()).isEqualTo(values.get(rank));
      byte[] key = random.nextBoolean() ? key(random, 4) : index.wholeKeys.get(values.get(rank));
      byte[] bound = Arrays.copyOf(key, 1 + random.nextInt(key.length + 1));
      assertThat(index.tree.rank(bound, index::wholeKey))
          .isEqualTo(index.model.headMap(bound).size());
    }
  }

  @Test
  @DisabledIfSystemProperty(named = TINY_PAGES, matches = "true")
  void randomInsertions_touchFewerPagesThanInOneTree_ifTheIndexExceedsTheCache() {
    Index leveled = filledRandomly(1_000);
    Index single = filledRandomly(Integer.MAX_VALUE);

    assertThat(leveled.medium.reads).isLessThan(single.medium.reads / 3);
    assertThat(leveled.medium.writtenPages).isLessThan(single.medium.writtenPages / 3);
    assertThat(leveled.storedBytes()).isLessThan(single.storedBytes() * 5 / 4);
  }

  /** The medium counts only the last quarter of the insertions. */
  private static Index filledRandomly(int topRows) {
    Random random = new Random(1);
    Index index = new Index(topRows, 256 * 1024);
    for (int i = -60_000; i < 20_000; i++) {
      if (i == 0) {
        index.medium.reads = 0;
        index.medium.writtenPages = 0;
      }
      byte[] member = new byte[100];
      random.nextBytes(member);
      index.put(SortKeys.of(ByteValue.owning(member)));
      if (i % 500 == 0) {
        index.save();
      }
    }
    return index;
  }

  @Test
  void queue_leavesNoFiltersBehind() {
    Index index = new Index(20, 1 << 20);
    int length = 2 * 256;
    long early = 0;
    for (int i = 0; i < 40 * length; i++) {
      index.put(SortKeys.of(Value.of(i)));
      if (i >= length) {
        index.remove(index.model.firstKey());
      }
      if (i < 10 * length) {
        early = Math.max(early, index.storedBytes());
      }
    }

    assertThat(index.storedBytes()).isLessThan(early + PageLimits.PAGE_BYTES);
  }
}
