package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.engine.debounce.Versions;
import org.junit.jupiter.api.Test;

final class VersionRangesTest {
  private final VersionRanges ranges = new VersionRanges();

  @Test
  void replicaCreatedAfterTenYearsOfNewNames_hasAKnownVersion() {
    long replicas = 10_000L * 60 * 60 * 24 * 365 * 10;

    assertThat(Versions.first(replicas)).isGreaterThan(Versions.first(replicas - 1));
    assertThat(Versions.rangeOf(Versions.first(replicas))).isEqualTo(replicas);
  }

  @Test
  void successorOfAReplicaWithBillionsOfChanges_startsAboveIt() {
    long last = ranges.next() + 10_000_000_000L;

    ranges.dropped(last);
    long successor = ranges.next();

    assertThat(successor).isGreaterThan(last);
    assertThat(Versions.upTo(successor).areOfOneCopy(Versions.upTo(last))).isFalse();
  }
}
