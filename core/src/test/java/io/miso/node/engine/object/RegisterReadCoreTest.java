package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.Update;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Reads of a register's record on the caller's thread. */
final class RegisterReadCoreTest {
  private static final CrdtKey KEY =
      new CrdtKey(TestEngine.OBJECT, "profile", CrdtType.LWW_REGISTER);
  private static final Value VALUE = Value.of("x".repeat(300));
  private static final long DEADLINE_MS = 60_000;

  private final TestEngine node = new TestEngine("");

  RegisterReadCoreTest() {
    node.apply(KEY, new Update.RegisterAssign(VALUE));
    node.apply(KEY, new Update.Expire(DEADLINE_MS, false));
    node.time.passes(20_000);
  }

  @Test
  void value_isHiddenAtItsDeadline_beforeTheLoopHasExpiredIt() {
    assertThat(node.replica(KEY).isRecord()).isTrue();
    assertThat(readAt(DEADLINE_MS - 1)).isEqualTo(new OperationResult.Values(List.of(VALUE)));
    assertThat(readAt(DEADLINE_MS)).isEqualTo(new OperationResult.Values(List.of()));
  }

  @Test
  void read_countsAsAUse() {
    var unused = node.replica(KEY).published().endsUse();

    assertThat(readAt(node.time.nowMs)).isNotNull();
    assertThat(node.replica(KEY).published().endsUse()).isFalse();
  }

  @Test
  void staleReplica_isNotRead() {
    node.engine.unrestore("f");

    assertThat(readAt(node.time.nowMs)).isNull();
  }

  private @Nullable OperationResult readAt(long timeMs) {
    return node.replica(KEY).answer(Question.WHOLE, () -> timeMs);
  }
}
