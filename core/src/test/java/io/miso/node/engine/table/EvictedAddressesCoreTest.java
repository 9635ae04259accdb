package io.miso.node.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.GCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.SeededCases;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.DigestEntry;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class EvictedAddressesCoreTest {
  private static final Crdt<?> STATE =
      GCounter.empty().add(new ReplicaId(1, 1, 1), 1).state();

  @Test
  void findsEachCopy_whateverCameAndWentBeside() {
    SeededCases.forAll(getClass(), "findsEachCopy_whateverCameAndWentBeside", random -> {
      EvictedReplicas copies = new EvictedReplicas();
      Map<CrdtKey, Long> model = new HashMap<>();
      int names = 1 + random.nextInt(60);
      for (long place = 1; place < 300; place++) {
        CrdtKey key = key(random.nextInt(3), random.nextInt(names));
        if (model.containsKey(key)) {
          assertThat(copies.takeOut(key)).isEqualTo(model.remove(key));
        } else {
          assertThat(copies.takeOut(key)).isZero();
          copies.add(
              key.object(), key.type(), KeyHash.of(key), STATE.digest(), Deadlines.NEVER, place);
          assertThat(copies.place(key.object().objectId(), KeyHash.of(key))).isEqualTo(place);
          model.put(key, place);
        }
      }

      assertThat(copies.count()).isEqualTo(model.size());
      assertThat(copies.all())
          .extracting(DigestEntry::hash)
          .containsExactlyInAnyOrderElementsOf(
              model.keySet().stream().map(KeyHash::of).toList());
      model.forEach((key, place) -> assertThat(copies.takeOut(key)).isEqualTo(place));
      assertThat(copies.isEmpty()).isTrue();
    });
  }

  private static CrdtKey key(int object, int name) {
    return new CrdtKey(new ObjectKey("f", "o" + object), "n" + name, CrdtType.GCOUNTER);
  }
}
