package io.miso.node.engine.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

/** The memory of what was dropped. */
final class DroppedDigestsCoreTest {
  private static final long SPAN_MS = 1_000;

  @Test
  void allOfABusyTime_isRemembered_andForgottenAfterIt() {
    DroppedDigests dropped = new DroppedDigests(SPAN_MS, 10, 1_000_000);
    long[] hashes = new Random(1).longs(50_000).toArray();
    for (int i = 0; i < hashes.length; i++) {
      dropped.add(hashes[i], 2L * i, i / 10);
    }

    for (int i = 0; i < hashes.length; i++) {
      assertThat(dropped.contains(hashes[i], 2L * i, 9_000)).isTrue();
      assertThat(dropped.contains(hashes[i], 2L * i + 3, 9_000)).isFalse();
      assertThat(dropped.contains(hashes[i] + 1, 2L * i, 9_000)).isFalse();
    }
    assertThat(dropped.contains(hashes[0], 0, 12_000)).isFalse();
    assertThat(dropped.contains(hashes[49_999], 99_998, 12_000)).isTrue();
    assertThat(dropped.contains(hashes[49_999], 99_998, 30_000)).isFalse();
    assertThat(dropped.count()).isZero();
  }

  @Test
  void ofOneName_theLastCounts() {
    DroppedDigests dropped = new DroppedDigests(SPAN_MS, 10, 100);
    dropped.add(7, 1, 0);
    dropped.add(7, 2, 5_000);

    assertThat(dropped.contains(7, 2, 5_000)).isTrue();
    assertThat(dropped.contains(7, 1, 5_000)).isFalse();
  }

  @Test
  void beyondItsBound_theOldestAreForgottenFirst() {
    DroppedDigests dropped = new DroppedDigests(SPAN_MS, 10, 1_000);
    for (int i = 1; i <= 5_000; i++) {
      dropped.add(i, i, 0);
    }

    assertThat(dropped.count()).isLessThanOrEqualTo(1_000);
    assertThat(dropped.contains(5_000, 5_000, 0)).isTrue();
    assertThat(dropped.contains(1, 1, 0)).isFalse();
  }
}
