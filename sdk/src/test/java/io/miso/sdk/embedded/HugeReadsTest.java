package io.miso.sdk.embedded;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.sdk.MisoException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The result of a read can be a view of a collection that exceeds the heap. */
final class HugeReadsTest {
  private static final int ELEMENTS = 100_000_000;

  @Test
  void wholeReadOfASetOrHash_isRefused() {
    OperationResult set = new OperationResult.Values(Collections.nCopies(ELEMENTS, Value.of(1)));
    OperationResult hash = new OperationResult.Entries(Collections.nCopies(
        ELEMENTS,
        new OperationResult.Entry(
            new Field(Value.of(1), CrdtType.LWW_REGISTER),
            new OperationResult.Values(List.of(Value.of(1))))));

    for (OperationResult huge : List.of(set, hash)) {
      assertThatThrownBy(() -> Outcomes.answer(huge))
          .isInstanceOf(MisoException.LimitExceeded.class)
          .hasMessageContaining("use a scan");
    }
  }
}
