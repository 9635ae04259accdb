package io.miso.node.simulation.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.Effort;
import io.miso.node.TestNodes;
import io.miso.node.settings.NodeSettings;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Large clusters of cores: whether they form and stay, and what that costs. {@code -Dmiso.nodes} takes another number. */
final class ManyNodesSimTest {
  private static final NodeSettings SETTINGS = TestNodes.settings("");

  /** The time of a run grows with its square. */
  private static final int NODES = Effort.of("miso.nodes", 8, 16);

  private static final long REST_MS = 30_000;

  @Test
  void manyNodes_formAndConverge_andStayStable() {
    CoreRun run = new CoreRun(new Random(1), NODES, SETTINGS, CoreVariant.SOUND, false);
    run.calm();

    assertThat(run.streams()).isEqualTo(NODES * (NODES - 1) / 2);
    // What deletions left goes at its time, and not everywhere at once.
    run.within(2 * SETTINGS.replication().collectAfter().toMillis());
    assertThat(run.within(REST_MS).batches).isZero();
    assertThat(run.streams()).isEqualTo(NODES * (NODES - 1) / 2);
  }

  @Test
  @Tag("long")
  void whatANodeSendsAtRest_growsNoFasterThanTheNumberOfItsPeers() {
    double few = bytesPerPeerAtRest(5);
    double many = bytesPerPeerAtRest(NODES);

    assertThat(many).isLessThan(1.2 * few);
  }

  private static double bytesPerPeerAtRest(int nodes) {
    CoreRun run = new CoreRun(new Random(1), nodes, SETTINGS, CoreVariant.SOUND, false);
    run.calm();
    return (double) run.within(REST_MS).bytes / nodes / (nodes - 1);
  }
}
