package io.miso.node.engine.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Dot;
import io.miso.crdt.DotRange;
import io.miso.crdt.ORSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.crdt.page.PageLimits;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class WholeReadsTest {
  @Test
  void setThatExceedsTheHeap_isRefused() {
    // All dots share one value, so the test itself needs little heap.
    Value element = Value.of(new byte[1 << 20]);
    Map<Dot, Value> dots = new HashMap<>();
    DotRange all = new DotRange(new ReplicaId(1, 1, 1), 1, (PageLimits.DECODED_BYTES >> 20) + 1);
    for (long sequence = 1; sequence <= all.last(); sequence++) {
      dots.put(new Dot(all.replica(), sequence), element);
    }

    assertThat(OperationResult.of(ORSet.of(dots, CausalContext.of(all)), Question.WHOLE))
        .isInstanceOfSatisfying(
            StepResult.Refused.class,
            result -> assertThat(result.refused().reason()).isEqualTo(Reason.LIMIT));
  }

  @Test
  void viewOfVisibleKeys_omitsExactlyTheOthers() {
    List<Value> stored = new ComputedList<>(1_000, index -> Value.of(index));
    Predicate<Value> isVisible = key -> key.hash() % 3 == 0;
    List<Value> expected = stored.stream().filter(isVisible).toList();

    assertThat(VisibleKeys.of(stored, expected.size(), isVisible)).isEqualTo(expected);
    assertThat(VisibleKeys.of(stored, 0, key -> false)).isEmpty();
  }
}
