package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.page.PageLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DecodedSizeTest {
  @Test
  void copy_isRefusedOnceItsElementsAreTooHeavy() {
    long third = PageLimits.DECODED_BYTES / 3 + 1;
    assertThat(DecodedSize.copyOf(List.of(1, 2), each -> third)).containsExactly(1, 2);
    assertThatThrownBy(() -> DecodedSize.copyOf(List.of(1, 2, 3), each -> third))
        .isInstanceOf(TooLargeException.class);
  }

  @Test
  void copyOfTooManyElements_readsNone() {
    List<Value> view = new LazyList<>(Integer.MAX_VALUE, index -> {
      throw new AssertionError();
    });
    assertThatThrownBy(() -> DecodedSize.copyOf(view, Value::weight))
        .isInstanceOf(TooLargeException.class);
  }

  @Test
  void beyondItsShare_anOperationContinuesWhileTheHeapHasRoom() {
    DecodedSize.require(1, PageLimits.DECODED_BYTES);
    DecodedSize.ofObjects().reserve(PageLimits.DECODED_BYTES + 1);

    assertThatThrownBy(() -> DecodedSize.require(1, Runtime.getRuntime().maxMemory()))
        .isInstanceOf(TooLargeException.class);
  }
}
