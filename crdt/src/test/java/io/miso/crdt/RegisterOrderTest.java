package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RegisterOrderTest {

  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);

  private static final List<String> ASCENDING_TIMES = List.of(
      "2027-01-03T01:00+18:00",
      "2027-01-02T13:00+05:00",
      "2027-01-02T08:00:01Z",
      "2027-01-02T08:00:01.123Z",
      "2027-01-02T08:00:01.123400000Z[Europe/Berlin]",
      "2027-01-02T08:53:30.5+00:53:28",
      "2027-01-01T23:00:00-12:00");

  @Test
  void times_compareByTheirInstant() {
    assertAscending(ASCENDING_TIMES, Value::of);
  }

  @Test
  void timesInRecordsAndArrays_compareByTheirInstant() {
    assertAscending(
        ASCENDING_TIMES, time -> Value.object(Map.of("at", Value.array(List.of(Value.of(time))))));
  }

  @Test
  void formsOfOneInstant_keepTheirCanonicalOrder() {
    assertAscending(
        List.of("2027-01-02T03:00-05:00", "2027-01-02T08:00Z", "2027-01-02T13:00+05:00"),
        Value::of);
  }

  @Test
  void otherStrings_keepTheirCanonicalOrder() {
    assertAscending(
        List.of(
            "",
            "2027-01-02",
            "2027-01-02T08:00",
            "2027-01-02T09:00Z",
            "2027-01-02T13:00+05:00 at the latest",
            "2027-01-02T25:00+18:00",
            "9999-12-31T23:00-05:00",
            "tomorrow"),
        Value::of);
  }

  /** Checks each pair, as concurrent assignments and in both sequences. */
  private static void assertAscending(List<String> texts, Function<String, Value> toValue) {
    List<Value> values = texts.stream().map(toValue).toList();
    for (int i = 0; i < values.size(); i++) {
      Value low = values.get(i);
      for (Value high : values.subList(i + 1, values.size())) {
        assertThat(Stream.of(
                max(A, low).join(max(B, high)),
                max(A, low).write(B, high).state(),
                max(A, high).write(B, low).state()))
            .allSatisfy(register -> assertThat(register.value()).contains(high));
        assertThat(Stream.of(
                min(A, low).join(min(B, high)),
                min(A, low).write(B, high).state(),
                min(A, high).write(B, low).state()))
            .allSatisfy(register -> assertThat(register.value()).contains(low));
      }
    }
  }

  private static MaxRegister max(ReplicaId replica, Value value) {
    return MaxRegister.empty().write(replica, value).state();
  }

  private static MinRegister min(ReplicaId replica, Value value) {
    return MinRegister.empty().write(replica, value).state();
  }
}
