package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

final class LifeCycleTest {
  /** A row per state, a column per event; a dash is an illegal transition. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', nullValues = "-", textBlock = """
      # state    | FILL       | EMPTY     | ACTIVATE | PASSIVATE  | EVICT   | LOAD       | DROP
      ABSENT     | PASSIVATED | TOMBSTONE | -        | -          | -       | -          | -
      PASSIVATED | PASSIVATED | TOMBSTONE | ACTIVE   | -          | EVICTED | -          | ABSENT
      ACTIVE     | ACTIVE     | ACTIVE    | -        | PASSIVATED | -       | -          | -
      EVICTED    | -          | -         | -        | -          | -       | PASSIVATED | -
      TOMBSTONE  | PASSIVATED | TOMBSTONE | -        | -          | EVICTED | -          | ABSENT
      """)
  void onlyTheListedTransitions_areAllowed(ArgumentsAccessor row) {
    LifeCycle state = LifeCycle.valueOf(row.getString(0));
    int column = 1;
    for (LifeCycle.Event event : LifeCycle.Event.values()) {
      String next = row.getString(column++);
      if (next == null) {
        assertThatIllegalStateException()
            .isThrownBy(() -> state.after(event))
            .withMessageContainingAll(state.name(), event.name());
      } else {
        assertThat(state.after(event)).as("%s", event).isEqualTo(LifeCycle.valueOf(next));
      }
    }
  }
}
