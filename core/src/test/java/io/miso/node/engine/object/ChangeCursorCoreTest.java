package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.SeededCases;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.ForwardingStoredReplicas;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyNames;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.site.Prefixes;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ChangeCursorCoreTest {
  private static final CrdtKey A = key("a/1", "x");
  private static final CrdtKey B = key("b/1", "x");
  private static final CrdtKey C = key("c/1", "x");

  private final MemoryDisk disk = new MemoryDisk();
  private int pagesRead;
  private TestEngine node;

  ChangeCursorCoreTest() throws IOException {
    node = start();
  }

  @Test
  void withoutStorage_findsTheChangesAfterACut() {
    node = new TestEngine("");
    node.increment(A);
    node.increment(B);
    long cut = node.objects.table().numbers().cut();
    assertThat(changesAbove(cut)).isEmpty();

    node.increment(B);
    node.join(C, 5);

    assertThat(changesAbove(cut)).containsExactlyInAnyOrder(B, C);
    assertThat(changesAbove(ChangeNumbers.NONE)).containsExactlyInAnyOrder(A, B, C);
  }

  @Test
  void evictedReplicas_areFoundByTheirNumbers_andStayEvicted() throws IOException {
    long ofA = write(A);
    write(B);
    node.evict(B);
    write(C);

    assertThat(changesAbove(ofA)).containsExactlyInAnyOrder(B, C);
    assertThat(node.objects.table().countHere("f")).isOne();

    node = start();
    assertThat(changesAbove(ofA)).containsExactlyInAnyOrder(B, C);
  }

  @Test
  void disk_isNotRead_ifAllEvictedReplicasAreOlder() throws IOException {
    long ofA = write(A);
    node.evict(A);
    write(B);

    assertThat(changesAbove(ofA)).containsExactly(B);
    assertThat(pagesRead).isZero();
  }

  @Test
  void objectWithOnlyAnEvictedTombstone_isFound() throws IOException {
    write(A);
    write(B);
    node.apply(B, new Update.Delete());
    node.evict(B);

    for (int starts = 0; starts < 2; starts++) {
      assertThat(changesAbove(ChangeNumbers.NONE)).containsExactlyInAnyOrder(A, B);
      assertThat(drain(cursor(Prefixes.ALL, ChangeNumbers.NONE, true))).containsExactly(B);
      node = start();
    }
  }

  @Test
  void tombstoneThatNoPeerNeeds_isLeftOut() throws IOException {
    node.increment(A);
    node.apply(A, new Update.Delete());
    node.commit();

    assertThat(changesAbove(ChangeNumbers.NONE)).isEmpty();
  }

  @Test
  void prefixes_selectObjects_inMemoryAndOnDisk() throws IOException {
    write(A);
    write(B);
    write(C);
    node.evict(C);
    write(key("a/2", "x"));
    write(key("b/2", "x"));

    assertThat(drain(cursor(new Prefixes(List.of("a/", "c/")), ChangeNumbers.NONE, false)))
        .containsExactlyInAnyOrder(A, key("a/2", "x"), C);
  }

  @Test
  void cursorOverTheEvictedReplicasOfAnObject_spansPages() throws IOException {
    List<CrdtKey> keys =
        IntStream.range(0, 2_100).mapToObj(i -> key("a/1", "n" + i)).toList();
    keys.forEach(node::increment);
    node.evict(keys.get(0));
    write(A);
    node.time.passes(5_000);

    assertThat(drain(ChangeCursor.ofEvicted(
            node.objects.table(), A.object(), Prefixes.ALL, ChangeNumbers.NONE, node.time.nowMs)))
        .hasSameSizeAs(keys)
        .doesNotHaveDuplicates()
        .doesNotContain(A);
  }

  @Test
  void keyPrefixes_selectKeysInMemoryAndOnDisk_andSkipTheOtherCheckpoints() throws IOException {
    CrdtKey binary = key("db3", KeyNames.escaped(new byte[] {'b', ':', -1}));
    List<CrdtKey> evicted = List.of(key("db0", "b:1"), key("db0", "d:1"), binary);
    IntStream.range(0, 2_100).forEach(i -> node.increment(key("db0", "a:" + i)));
    evicted.forEach(node::increment);
    node.evict(binary);
    write(key("db0", "b:2"));
    write(key("db0", "c:2"));
    write(key("other", "b:2"));
    node.time.passes(5_000);
    ChangeCursor cursor = cursor(Prefixes.ofKeys(List.of("b:", "d:")), ChangeNumbers.NONE, false);

    assertThat(drain(cursor)).containsAll(evicted).contains(key("db0", "b:2")).hasSize(4);
    assertThat(cursor.examined()).isEqualTo(5);
  }

  @Test
  void loadsEvictionsAndDeletionsDuringAScan_hideNothing() {
    SeededCases.forAll(getClass(), "loadsEvictionsAndDeletionsDuringAScan_hideNothing", random -> {
      try {
        scanWhileReplicasMove(random);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  private void scanWhileReplicasMove(Random random) throws IOException {
    node = new TestEngine("", TestEngine.storage(new MemoryDisk().mount(), false));
    node.replication.holders = new Holders(true, List.of(), List.of(TestNodes.id(2)));
    List<CrdtKey> keys =
        IntStream.range(0, 9).mapToObj(i -> key("o" + i / 3, "n" + i % 3)).toList();
    List<Long> numbers = new ArrayList<>();
    for (CrdtKey key : keys) {
      numbers.add(write(key));
    }
    for (int i = 0; i < 6; i++) {
      move(keys.get(random.nextInt(keys.size())), random);
    }
    int known = random.nextInt(3);

    ChangeCursor cursor = cursor(Prefixes.ALL, numbers.get(known), false);
    Set<CrdtKey> found = new HashSet<>();
    while (!cursor.isDone()) {
      found.addAll(cursor.next(1, 1));
      move(keys.get(random.nextInt(keys.size())), random);
    }

    assertThat(found).containsAll(keys.subList(known + 1, keys.size()));
  }

  private void move(CrdtKey key, Random random) throws IOException {
    switch (random.nextInt(6)) {
      case 0 -> {
        node.time.heap.tighten(true);
        for (int i = 0; i < 2; i++) {
          node.time.passes(8_000);
          node.commit();
        }
        node.time.heap.tighten(false);
      }
      case 1 -> node.apply(key, new Update.Delete());
      case 2 -> node.increment(key);
      default -> node.value(key);
    }
    node.commit();
  }

  private long write(CrdtKey key) throws IOException {
    node.join(key, 5);
    node.commit();
    return node.replica(key).number();
  }

  private List<CrdtKey> changesAbove(long number) {
    return drain(cursor(Prefixes.ALL, number, false));
  }

  private ChangeCursor cursor(Prefixes prefixes, long above, boolean onlyTombstones) {
    return ChangeCursor.of(
        node.objects.table(),
        "f",
        prefixes,
        new ChangeCursor.Selection(above, onlyTombstones),
        node.time.nowMs);
  }

  private static List<CrdtKey> drain(ChangeCursor cursor) {
    List<CrdtKey> found = new ArrayList<>();
    while (!cursor.isDone()) {
      found.addAll(cursor.next(2, 3));
    }
    return found;
  }

  private TestEngine start() throws IOException {
    TestEngine started = new TestEngine(
        "",
        TestEngine.storage(disk.mount(), false),
        stored -> new ForwardingStoredReplicas(stored) {
          @Override
          public List<Numbered> numbers(ObjectKey object, String from, int limit) {
            pagesRead++;
            return super.numbers(object, from, limit);
          }
        });
    started.replication.holders = new Holders(true, List.of(), List.of(TestNodes.id(2)));
    return started;
  }

  private static CrdtKey key(String object, String name) {
    return new CrdtKey(new ObjectKey("f", object), name, CrdtType.PNCOUNTER);
  }
}
