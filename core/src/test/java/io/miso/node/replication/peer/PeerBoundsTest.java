package io.miso.node.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.TestNodes;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.settings.NodeSettings;
import org.junit.jupiter.api.Test;

/** The checker of the simulator sees each bound. */
final class PeerBoundsTest {
  private static final NodeSettings SETTINGS =
      TestNodes.settings("replication { window = 2, pending-bytes = 300 }");
  private static final int WAITS = PeerBounds.mostWaits(SETTINGS.limits());

  @Test
  void whatIsAtEachBound_isWithin() {
    assertThat(PeerBounds.beyond(SETTINGS, new Outbox.Occupancy(300, 2, 4, WAITS)))
        .isEmpty();
  }

  @Test
  void oneMoreOfAnything_isBeyond() {
    assertThat(PeerBounds.beyond(SETTINGS, new Outbox.Occupancy(301, 2, 4, WAITS)))
        .hasValue("301 bytes wait");
    assertThat(PeerBounds.beyond(SETTINGS, new Outbox.Occupancy(300, 3, 4, WAITS)))
        .hasValue("3 batches are unacknowledged");
    assertThat(PeerBounds.beyond(SETTINGS, new Outbox.Occupancy(300, 2, 5, WAITS)))
        .hasValue("5 transfers are under way");
    assertThat(PeerBounds.beyond(SETTINGS, new Outbox.Occupancy(300, 2, 4, WAITS + 1)))
        .hasValue(WAITS + 1 + " wait for it");
  }

  @Test
  void fewerBytesThanNone_areBeyond() {
    assertThat(PeerBounds.beyond(SETTINGS, new Outbox.Occupancy(-1, 0, 0, 0))).isPresent();
  }

  @Test
  void atQuiet_anythingLeftIsSeen() {
    assertThat(PeerBounds.leftOver(new Outbox.Load(0, 0, 0, 0, 0, 0))).isEmpty();
    assertThat(PeerBounds.leftOver(new Outbox.Load(0, 1, 1, 0, 0, 0))).isPresent();
    assertThat(PeerBounds.leftOver(new Outbox.Load(0, 0, 0, 1, 0, 0))).isPresent();
    assertThat(PeerBounds.leftOver(new Outbox.Load(0, 0, 0, 0, 1, 0))).isPresent();
    assertThat(PeerBounds.leftOver(new Outbox.Load(5, 0, 0, 0, 0, 0))).isPresent();
    assertThat(PeerBounds.leftOver(new Outbox.Load(0, 0, 0, 0, 0, 1))).isPresent();
  }
}
