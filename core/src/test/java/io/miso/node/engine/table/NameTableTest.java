package io.miso.node.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class NameTableTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");

  private final NameTable<CrdtHandle> table = new NameTable<>();

  @Test
  void randomChanges_agreeWithAMap() {
    Random random = new Random(1);
    Map<String, CrdtHandle> model = new HashMap<>();
    for (int step = 0; step < 40_000; step++) {
      String name = "n" + random.nextInt(500);
      boolean grows = step / 4_000 % 2 == 0;
      CrdtHandle known = model.get(name);
      assertThat(get(name)).as("step %d", step).isSameAs(known);
      if (known == null && grows) {
        CrdtHandle added = replica(name);
        model.put(name, added);
        table.add(added);
      } else if (known != null && grows && random.nextBoolean()) {
        model.put(name, replica(name));
        table.replace(known, model.get(name));
      } else if (known != null) {
        model.remove(name);
        table.replace(known, null);
      }
      assertThat(table.isEmpty()).isEqualTo(model.isEmpty());
    }
  }

  @Test
  void iterator_returnsEveryEntryThatStays_whileTheTableGrowsAndShrinks() {
    List<CrdtHandle> staying =
        IntStream.range(0, 20).mapToObj(number -> replica("stays-" + number)).toList();
    staying.forEach(table::add);
    List<CrdtHandle> seen = new ArrayList<>();
    for (Iterator<CrdtHandle> all = table.iterator(); all.hasNext(); ) {
      seen.add(all.next());
      List<CrdtHandle> passing = IntStream.range(0, 1_000)
          .mapToObj(number -> replica("passes-" + number))
          .toList();
      passing.forEach(table::add);
      passing.forEach(replica -> table.replace(replica, null));
    }

    assertThat(seen).containsOnlyOnceElementsOf(staying);
  }

  @Test
  void largeTable_keepsEveryEntry_whileItIsSplitAndMerged() {
    List<CrdtHandle> staying =
        IntStream.range(0, 200).mapToObj(number -> replica("stays-" + number)).toList();
    List<CrdtHandle> passing = IntStream.range(0, 500_000)
        .mapToObj(number -> replica("passes-" + number))
        .toList();
    staying.forEach(table::add);
    passing.forEach(table::add);
    Set<CrdtHandle> seen = new HashSet<>();
    Iterator<CrdtHandle> all = table.iterator();
    while (seen.size() < 1_000) {
      seen.add(all.next());
    }

    assertThat(table.size()).isEqualTo(500_200);
    assertThat(passing).allMatch(replica -> replica.equals(get(replica.key().name())));
    passing.forEach(replica -> table.replace(replica, null));
    all.forEachRemaining(seen::add);

    assertThat(table.size()).isEqualTo(200);
    assertThat(table.iterator()).toIterable().containsExactlyInAnyOrderElementsOf(staying);
    assertThat(staying).allMatch(seen::contains);
    assertThat(get("passes-0")).isNull();
  }

  private @Nullable CrdtHandle get(String name) {
    return table.get(name, NameTable.hash(OBJECT, name));
  }

  private static CrdtHandle replica(String name) {
    return new CrdtHandle(
        new CrdtKey(OBJECT, name, CrdtType.GCOUNTER),
        Durability.NONE,
        Published.empty(CrdtType.GCOUNTER, true));
  }

  @Test
  void oneNameInObjectsWithSimilarIds_hasDifferentHashes() {
    assertThat(NameTable.hash(new ObjectKey("f", "Aa"), "n"))
        .isNotEqualTo(NameTable.hash(new ObjectKey("f", "BB"), "n"));
  }
}
