package io.miso.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.operation.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

final class PageQueueTest {
  @Test
  void unreadableDisk_makesTheNodeUnavailable_andOtherFailuresStay() {
    RuntimeException bug = new IllegalStateException();

    assertThat(PageQueue.forCaller(new UncheckedIOException(new IOException("damaged"))))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("damaged");
    assertThat(PageQueue.forCaller(bug)).isSameAs(bug);
  }
}
