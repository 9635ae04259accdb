package io.miso.testing;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.miso.node.simulation.SimulatedCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
final class ClosedClusterTest {

  @Test
  void closedCluster_closesAgain_andRefusesOtherCalls() {
    SimulatedCluster cluster = SimulatedCluster.of(2, 1, Map.of());
    cluster.close();

    assertThatCode(cluster::close).doesNotThrowAnyException();
    assertThatIllegalStateException()
        .isThrownBy(() -> cluster.crash(0))
        .withMessage("the simulated cluster is closed");
  }
}
