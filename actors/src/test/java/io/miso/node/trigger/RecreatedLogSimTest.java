package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes drop a tombstone at different times, so only some of them may have it when the log is written again. */
@Tag("long")
final class RecreatedLogSimTest {
  private static final int NODES = 3;
  private static final int PAUSES = 40;

  @Test
  void entryAfterADeletion_isDeliveredPromptly_whateverThePause() {
    try (Chain chain = new Chain(2, 1)) {
      chain.add(Chain.spec());
      int logs = NODES * PAUSES;
      for (int log = 0; log < logs; log++) {
        chain.append(log % NODES, "log-" + log, 2);
      }
      chain.await("the first entries", () -> chain.receiver.accepted.size() == 2 * logs);
      for (int log = 0; log < logs; log++) {
        chain.delete(log % NODES, "log-" + log);
      }

      for (int log = 0; log < logs; log++) {
        chain.pass(1_000);
        chain.append(log % NODES, "log-" + log, 1);
      }
      chain.pass(10_000);

      assertThat(chain.receiver.accepted.size()).isEqualTo(3 * logs);
      assertThat(chain.figures().getTrimmed()).isZero();
    }
  }
}
