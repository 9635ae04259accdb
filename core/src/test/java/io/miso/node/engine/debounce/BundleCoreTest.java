package io.miso.node.engine.debounce;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.debounce.Debounce.Delta;
import io.miso.node.engine.debounce.Debounce.Delta.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class BundleCoreTest {
  private static final CrdtKey A = key("a");
  private static final CrdtKey B = key("b");
  private static final Delta DELTA = new Delta(CrdtType.PNCOUNTER.empty(), 0, Versions.UNKNOWN);

  private final List<String> left = new ArrayList<>();

  @Test
  void leavesOnceAllHaveHandedOver_inOneOrder() {
    Bundle bundle = bundle("one", null, A, B);
    bundle.whenLeft(() -> left.add("told"));
    bundle.handOver(B, DELTA);
    assertThat(left).isEmpty();
    bundle.handOver(A, DELTA);

    assertThat(left).containsExactly("one [a, b]", "told");
  }

  @Test
  void doesNotLeaveBeforeAnEarlierOne() {
    Bundle first = bundle("first", null, A, B);
    Bundle second = bundle("second", first, A);
    first.handOver(A, DELTA);
    second.handOver(A, DELTA);
    assertThat(second.hasLeft()).isFalse();
    first.handOver(B, DELTA);

    assertThat(left).containsExactly("first [a, b]", "second [a]");
  }

  @Test
  void ofNothing_leavesWithoutAWord() {
    Bundle bundle = bundle("one", null, A, B);
    bundle.handOverNothing();
    bundle.handOverNothing();

    assertThat(bundle.hasLeft()).isTrue();
    assertThat(left).isEmpty();
  }

  private Bundle bundle(String name, @Nullable Bundle before, CrdtKey... from) {
    return new Bundle(
        List.of(from),
        before,
        deltas ->
            left.add(name + " " + deltas.keySet().stream().map(CrdtKey::name).toList()));
  }

  private static CrdtKey key(String name) {
    return new CrdtKey(ObjectKey.defaultOf("f"), name, CrdtType.PNCOUNTER);
  }
}
