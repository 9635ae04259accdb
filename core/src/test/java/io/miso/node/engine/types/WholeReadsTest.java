package io.miso.node.engine.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Value;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class WholeReadsTest {

  @Test
  void viewOfVisibleKeys_omitsExactlyTheOthers() {
    List<Value> stored = new ComputedList<>(1_000, index -> Value.of(index));
    Predicate<Value> isVisible = key -> key.hash() % 3 == 0;
    List<Value> expected = stored.stream().filter(isVisible).toList();

    assertThat(VisibleKeys.of(stored, expected.size(), isVisible)).isEqualTo(expected);
    assertThat(VisibleKeys.of(stored, 0, key -> false)).isEmpty();
  }
}
