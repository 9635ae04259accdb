package io.miso.node.engine.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.RecordCodec;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TombstoneRingTest {
  private static final int CAPACITY = 7;

  @ParameterizedTest
  @ValueSource(ints = {4, 1_000})
  void ring_hasTheLatestEntriesThatHaveNotEnded(int lifetimeMs) {
    Random random = new Random(1);
    RecordCodec codec = new RecordCodec();
    TombstoneRing ring = new TombstoneRing(CAPACITY);
    Map<CrdtKey, Long> addedMs = new HashMap<>();
    for (long nowMs = 1; nowMs < 2_000; nowMs++) {
      CrdtKey key = anyKey(random);
      Published version = Published.of(key.type().empty(), true, nowMs, 0, null, 0);
      ring.removeEnded(nowMs);
      ring.remove(key);
      ring.add(
          key,
          random.nextBoolean() ? version : codec.encode(key, 0, version),
          nowMs + lifetimeMs,
          false);
      addedMs.put(key, nowMs);
      CrdtKey removed = anyKey(random);
      ring.remove(removed);
      addedMs.remove(removed);

      CrdtKey sought = anyKey(random);
      long expected = addedMs.getOrDefault(sought, 0L);
      Published found = ring.get(sought, nowMs + 1);
      assertThat(found == null ? 0 : found.version())
          .isEqualTo(nowMs - expected < Math.min(CAPACITY, lifetimeMs - 1) ? expected : 0);
    }
  }

  private static CrdtKey anyKey(Random random) {
    return new CrdtKey(
        ObjectKey.database("f", random.nextInt(2)),
        "name" + random.nextInt(4),
        random.nextBoolean() ? CrdtType.PNCOUNTER : CrdtType.OR_SET);
  }
}
