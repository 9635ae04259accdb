package io.miso.node.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PeerRestartsTest {
  private static final long HOUR_MS = 3_600_000;

  private final Set<String> result = new HashSet<>();
  private final PeerRestarts restarts = new PeerRestarts(result);

  @BeforeEach
  void connect() {
    restarts.streamBegan(1, 0);
  }

  @Test
  void restartAfterALongStream_counts_evenIfTheFirstNewStreamIsReplaced() {
    for (long nowMs = 0; nowMs <= HOUR_MS; nowMs += 1_000) {
      restarts.tick(nowMs);
    }
    restarts.streamEnded(Set.of("f"), 1);
    restarts.streamBegan(2, HOUR_MS + 10_000);
    restarts.streamEnded(Set.of(), 2);
    assertThat(result).isEmpty();

    restarts.streamBegan(2, HOUR_MS + 11_000);

    assertThat(result).containsExactly("f");
  }

  @Test
  void pauseOfThisProcess_countsAsAbsence() {
    restarts.tick(HOUR_MS);
    restarts.tick(HOUR_MS + 1_000);
    restarts.streamEnded(Set.of("f"), 1);

    restarts.streamBegan(2, HOUR_MS + 2_000);

    assertThat(result).isEmpty();
  }

  @Test
  void functionThatFallsBehind_staysExcluded() {
    restarts.streamEnded(Set.of("f", "g"), 1);
    restarts.streamBegan(2, 1_000);

    restarts.fellBehind("f"::equals);
    assertThat(result).containsExactly("g");

    restarts.streamEnded(Set.of(), 2);
    restarts.streamBegan(2, 2_000);
    assertThat(result).containsExactly("g");
  }
}
