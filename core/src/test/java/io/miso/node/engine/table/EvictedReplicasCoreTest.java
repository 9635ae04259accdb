package io.miso.node.engine.table;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Copies on disk alone that their object has back while others look for them. */
final class EvictedReplicasCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey ONE = new CrdtKey(OBJECT, "one", CrdtType.PNCOUNTER);
  private static final CrdtKey OTHER = new CrdtKey(OBJECT, "other", CrdtType.PNCOUNTER);

  private final FilledTable table = new FilledTable();
  private final List<SavedCrdt> saved = new ArrayList<>();
  private final List<CrdtKey> loaded = new ArrayList<>();

  /** Happens while a copy is read. */
  private Runnable meanwhile = () -> {};

  private final Durability disk = new WrittenDisk() {
    @Override
    public long leave(CrdtHandle handle) {
      saved.add(new SavedCrdt(handle.key(), handle.published().state(), null, List.of(), copy -> {
        assertThat(table.table().isEvicted(copy.key()))
            .as("who looks there reads half of it")
            .isFalse();
        loaded.add(copy.key());
      }));
      return saved.size();
    }

    @Override
    public @Nullable SavedCrdt read(long place) {
      Runnable now = meanwhile;
      meanwhile = () -> {};
      now.run();
      return saved.get((int) place - 1);
    }
  };

  @Test
  void placeAndEnd_areKeptWhole_howeverFar() {
    EvictedReplicas aside = new EvictedReplicas();
    long[] places = {1, (1L << 40) - 1, 1L << 40, Long.MAX_VALUE};
    for (int hash = 0; hash < places.length; hash++) {
      aside.add(OBJECT, CrdtType.OR_MAP, hash, 7, Deadlines.NEVER, places[hash]);
      aside.add(OBJECT, CrdtType.OR_MAP, 10 + hash, 7, 5_000, places[hash]);

      assertThat(aside.place(OBJECT.objectId(), hash)).isEqualTo(places[hash]);
      assertThat(aside.place(OBJECT.objectId(), 10 + hash)).isEqualTo(places[hash]);
    }
    assertThat(aside.of(OBJECT))
        .extracting(EvictedReplicas.Aside::type)
        .containsOnly(CrdtType.OR_MAP);
    assertThat(aside.nextMs()).isEqualTo(5_000);
  }

  @Test
  void copyThatComesBackWhileItIsRead_isTheOneInMemory() {
    putAside(ONE);
    meanwhile = () -> back(ONE);

    CrdtHandle found = table.table().get(ONE);

    assertThat(found).isNotNull().isSameAs(table.table().here(ONE));
    assertThat(loaded).containsExactly(ONE);
  }

  @Test
  void copiesOfAnObject_areEachThereOnce_whileTheyComeBack() {
    putAside(ONE);
    putAside(OTHER);
    meanwhile = () -> {
      back(ONE);
      back(OTHER);
    };

    assertThat(table.table().ofObject(OBJECT))
        .containsExactlyInAnyOrder(
            requireNonNull(table.table().here(ONE)),
            requireNonNull(table.table().here(OTHER)));
  }

  private void putAside(CrdtKey key) {
    PNCounter five = PNCounter.empty().add(new ReplicaId(1, 1, 1), 5).state();
    CrdtHandle copy = FilledTable.replica(key, disk, new Published(five, true, 1, 0, null, 0));
    copy.marks(); // as of a watch that is over
    table.put(copy);
    assertThat(table.table().evict(table.object(OBJECT), copy, disk, 0)).isTrue();
    assertThat(table.table().here(key)).isNull();
  }

  private void back(CrdtKey key) {
    List<EvictedReplicas.Stored> stored =
        table.table().readEvicted(table.object(OBJECT), key.name(), 0);
    assertThat(stored).hasSize(1);
    CrdtHandle replica = new CrdtHandle(key, disk, stored.get(0).state());
    table.table().loaded(table.object(OBJECT), List.of(replica));
    stored.get(0).loaded().accept(replica);
  }
}
