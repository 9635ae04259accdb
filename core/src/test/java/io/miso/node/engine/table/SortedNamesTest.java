package io.miso.node.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SortedNamesTest {

  private final SortedNames names = new SortedNames();

  @Test
  void page_hasTheFirstNamesOfTheSnapshotAndOfTheAdditions_inCodePointOrder() {
    names.add("c");
    names.add("gone");
    names.setSnapshot(List.of("\uD83D\uDE00", "d", "\uFFFD", "a", "d"));
    names.remove("gone");

    assertThat(page("b", 2)).startsWith("c", "d");
    assertThat(page("d", 9)).containsExactly("d", "\uFFFD", "\uD83D\uDE00");
  }

  @Test
  void snapshot_isStaleOnceMostOfItsNamesHaveLeft() {
    List<String> all = IntStream.range(0, 4_000).mapToObj(Integer::toString).toList();
    names.setSnapshot(all);

    all.subList(0, 2_000).forEach(names::remove);
    assertThat(names.isStale()).isFalse();
    names.remove(all.get(2_000));
    assertThat(names.isStale()).isTrue();
  }

  private NavigableSet<String> page(String from, int count) {
    NavigableSet<String> page = new TreeSet<>(MergedCursor.ORDER);
    names.copyTo(page, from, count);
    return page;
  }
}
