package io.miso.node.engine.object;

import static io.miso.node.engine.object.LifeCycle.EVICTED;
import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.PEER;
import static io.miso.node.engine.object.TestEngine.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.EWFlag;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.Update;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class NameCursorCoreTest {
  private TestEngine node = new TestEngine("");

  @Test
  void names_areInCodePointOrder_atEveryPageSize() {
    List<String> sorted =
        List.of("A", "a", "a b", "ab", "b", "\uFFFD", "\uD83D\uDE00", "\uD83D\uDE01");
    create("\uD83D\uDE01", "ab", "\uFFFD", "b", "a", "\uD83D\uDE00", "A", "a b");
    for (int limit = 1; limit <= sorted.size() + 1; limit++) {
      assertThat(scan("", "", limit)).isEqualTo(sorted);
    }
  }

  @Test
  void prefix_selectsNames_includingItself() {
    create("a", "b", "b1", "b2", "c");
    assertThat(scan("b", "", 1)).containsExactly("b", "b1", "b2");
    assertThat(scan("b", "a", 9)).containsExactly("b", "b1", "b2");
    assertThat(scan("b", "c", 9)).isEmpty();
    assertThat(scan("x", "", 9)).isEmpty();
  }

  @Test
  void absentDeletedAndExpiredNames_areNotListed() {
    assertThat(scan("", "", 9)).isEmpty();
    create("deleted", "expired", "live");
    assertThat(node.value(counter("absent"))).isZero();
    node.apply(counter("deleted"), new Update.Delete());
    node.apply(counter("expired"), new Update.Expire(10, true));
    node.time.passes(10);

    assertThat(scan("", "", 1)).containsExactly("live");
  }

  @Test
  void evictedNames_areListed_andStayEvicted() throws IOException {
    node = TestEngine.withDisk("");
    create("a", "c");
    node.evict(counter("a"));
    create("b");

    assertThat(scan("", "", 2)).containsExactly("a", "b", "c");
    assertThat(node.engine.lifeCycle(counter("c"))).isEqualTo(EVICTED);
  }

  @Test
  void nameWithTwoTypes_isListedOnce_withItsHiddenValue_alsoAfterARestart() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    node = new TestEngine("", TestEngine.storage(disk.mount(), false));
    create("a", "b");
    CrdtKey flag = new CrdtKey(OBJECT, "a", CrdtType.EW_FLAG);
    node.join(flag, EWFlag.empty().enable(PEER).state());
    NamePage first = new NamePage(List.of(counter("a")), Optional.of("a"), List.of(flag));
    assertThat(page("", "", 1)).isEqualTo(first);
    node.commit();

    node = new TestEngine("", TestEngine.storage(disk.mount(), false));

    assertThat(page("", "", 1)).isEqualTo(first);
    assertThat(page("", "a", 1).hidden()).isEmpty();
  }

  @Test
  void deletedValueOfAnotherType_isNotHidden() {
    CrdtKey flag = new CrdtKey(OBJECT, "a", CrdtType.EW_FLAG);
    node.join(flag, EWFlag.empty().enable(PEER).state());
    node.apply(flag, new Update.Delete());
    create("a");

    assertThat(page("", "", 9)).isEqualTo(new NamePage(List.of(counter("a")), Optional.empty()));
  }

  @Test
  void changesBetweenPages_repeatAndSkipNoOtherName() throws IOException {
    node = TestEngine.withDisk("");
    create("b", "d", "f", "h", "j");
    NamePage first = page("", "", 2);
    assertThat(first.crdts()).containsExactly(counter("b"), counter("d"));

    node.apply(counter("d"), new Update.Delete());
    node.apply(counter("f"), new Update.Delete());
    create("a", "g");
    assertThat(scan("", first.next().orElseThrow(), 2)).containsExactly("g", "h", "j");

    node.evict(counter("h"));
    node.time.passes(180_000);
    create("f", "j");
    assertThat(scan("", first.next().orElseThrow(), 2))
        .as("after the index was discarded")
        .containsExactly("f", "g", "h", "j");
  }

  private void create(String... names) {
    Arrays.stream(names).forEach(name -> node.increment(counter(name)));
  }

  private NamePage page(String prefix, String cursor, int limit) {
    NamePage page =
        node.objects.table().names().page(OBJECT, prefix, cursor, limit, node.time.nowMs);
    assertThat(page.crdts()).hasSizeLessThanOrEqualTo(limit);
    return page;
  }

  private List<String> scan(String prefix, String cursor, int limit) {
    NamePage page = page(prefix, cursor, limit);
    List<String> names =
        new ArrayList<>(page.crdts().stream().map(CrdtKey::name).toList());
    page.next().ifPresent(next -> names.addAll(scan(prefix, next, limit)));
    return names;
  }
}
