package io.miso.redis.resp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import org.junit.jupiter.api.Test;

class ReplySizesTest {

  @Test
  void hugeReply_isMeasuredOnlyUpToTheLimit() {
    Reply row = new Reply.Array(Collections.nCopies(1_000, Reply.OK));
    Reply table = new Reply.Array(Collections.nCopies(1_000, row));

    assertThat(ReplySizes.of(table, 10_000)).isBetween(10_001L, 10_100L);
    assertThat(ReplySizes.of(table, Long.MAX_VALUE)).isGreaterThan(32_000_000);
  }
}
