package io.miso.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.read.Reads;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is read beside the stream of a session. */
final class LongReadsCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 1, 1);
  private static final Field SET = new Field(Value.of("set"), CrdtType.OR_SET);
  private static final Field COUNTER = new Field(Value.of("counter"), CrdtType.PNCOUNTER);

  @Test
  void largeSetInASmallMap_takesLong_andWhatIsBesideItDoesNot() {
    ORMap map = ORMap.empty()
        .update(COUNTER.key(), PNCounter.empty(), counter -> counter.add(REPLICA, 1))
        .state();
    assertThat(Reads.isLarge(map, List.of())).isFalse();
    for (int i = 0; i < 20_000; i++) {
      Value element = Value.of("element " + i);
      map =
          map.update(SET.key(), ORSet.empty(), set -> set.add(REPLICA, element)).state();
    }

    assertThat(Reads.isLarge(map, List.of(SET))).isTrue();
    assertThat(Reads.isLarge(map, List.of())).isTrue();
    assertThat(Reads.isLarge(map, List.of(COUNTER))).isFalse();
  }
}
