package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DisplacedTimesTest {
  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final Value KEY =
      Value.object(Map.of("at", Value.array(List.of(Value.of("2027-01-02T09:00+01:00")))));

  @ParameterizedTest
  @CsvSource({
    "08:00Z, true",
    "08:00:00Z, true",
    "08:00:00.12Z, true",
    "08:00:00.123+01:00, true",
    "08:00:00.1234567890Z, true",
    "08:00:00.123Z, false",
    "08:00:00.123456789Z[UTC], false",
    "08:0, false"
  })
  void onlyUtcWithAFraction_sortsByTime(String time, boolean isDisplaced) {
    assertThat(DisplacedTimes.occurIn(Value.of("2027-01-02T" + time))).isEqualTo(isDisplaced);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 200})
  void index_reportsOneUntilItsKeyIsRemoved(int otherKeys) {
    ORSet set = ORSet.empty();
    ORMap map = ORMap.empty();
    for (int i = 0; i < otherKeys + 2; i++) {
      Value key = i == 0 || i > otherKeys ? KEY : Value.of(i);
      set = set.add(A, key).state();
      map = map.update(key, ORSet.empty(), inner -> inner.add(A, KEY)).state();
    }

    assertThat(List.of(set.keyIndex(), map.keyIndex()))
        .allMatch(KeyIndex::hasDisplacedTimes)
        .allMatch(index -> index.countBelow(KEY) == otherKeys);
    assertThat(
            List.of(set.remove(KEY).state().keyIndex(), map.remove(KEY).state().keyIndex()))
        .noneMatch(KeyIndex::hasDisplacedTimes);
  }
}
