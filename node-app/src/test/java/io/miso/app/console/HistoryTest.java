package io.miso.app.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.console.History.Absence;
import io.miso.app.console.History.Sample;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.node.v1.StatusResponse;
import org.junit.jupiter.api.Test;

final class HistoryTest {
  private final History history = new History(() -> 0);

  @Test
  void peerThatWasAway_isTold_onceItIsBack_withItsLastSign() {
    add(100_000, Reachability.REACHABLE, 500);
    add(110_000, Reachability.SUSPECTED, 7_000);
    add(120_000, Reachability.UNREACHABLE, 17_000);
    assertThat(history.absences()).isEmpty();

    add(130_000, Reachability.REACHABLE, 0);

    assertThat(history.absences())
        .containsExactly(new Absence("edge-2", "10.0.0.2:5001", 103_000, 130_000, false));
  }

  @Test
  void peerThatIsStillConnecting_isNotBack() {
    add(100_000, Reachability.UNREACHABLE, 0);
    add(101_000, Reachability.CONNECTING, 0);
    add(102_000, Reachability.REACHABLE, 0);

    assertThat(history.absences()).extracting(Absence::untilMs).containsExactly(102_000L);
  }

  @Test
  void peerThatWasForgotten_isNotBack() {
    add(100_000, Reachability.UNREACHABLE, 5_000);
    history.add(StatusResponse.newBuilder().setUptimeMs(101_000).build());

    add(102_000, Reachability.REACHABLE, 0);

    assertThat(history.absences()).isEmpty();
  }

  @Test
  void figuresAreKeptEveryFewSeconds_howeverOftenSomebodyLooks_forHalfAnHour() {
    for (long at = 0; at <= 3_600_000; at += 1_000) {
      add(at, Reachability.REACHABLE, 0);
    }

    assertThat(history.samplesAfter(0)).hasSize(360);
    assertThat(history.samplesAfter(3_590_000))
        .extracting(Sample::atMs)
        .containsExactly(3_595_000L, 3_600_000L);
  }

  @Test
  void absencesAreBounded() {
    for (int i = 0; i < 100; i++) {
      add(2_000L * i, Reachability.UNREACHABLE, 0);
      add(2_000L * i + 1_000, Reachability.REACHABLE, 0);
    }

    assertThat(history.absences()).hasSize(20);
    assertThat(history.absences().get(0).untilMs()).isEqualTo(199_000);
  }

  private void add(long uptimeMs, Reachability reachability, long silentMs) {
    history.add(StatusResponse.newBuilder()
        .setUptimeMs(uptimeMs)
        .addPeers(PeerStatus.newBuilder()
            .setNode(
                NodeLabel.newBuilder().setNodeId("2").setName("edge-2").setAddress("10.0.0.2:5001"))
            .setReachability(reachability)
            .setSilentMs(silentMs))
        .build());
  }
}
