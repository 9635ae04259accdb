package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nodes drop a tombstone at different times, so only some of them may have it when the log is written again. */
final class RecreatedLogSimTest {
  private static final int NODES = 3;
  private static final int PAUSES = 20;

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
        chain.pass(250);
        chain.append(log % NODES, "log-" + log, 1);
      }
      chain.pass(10_000);

      assertThat(chain.receiver.accepted.size()).isEqualTo(3 * logs);
      assertThat(chain.figures().getTrimmed()).isZero();
      assertThat(IntStream.range(0, logs))
          .as("a log whose tombstone only some nodes had dropped")
          .anyMatch(log -> hasDifferentContexts(chain, "log-" + log));
    }
  }

  private static boolean hasDifferentContexts(Chain chain, String log) {
    return IntStream.range(0, NODES)
            .mapToObj(node -> chain.read(node, log).orElseThrow().context())
            .distinct()
            .count()
        > 1;
  }
}
