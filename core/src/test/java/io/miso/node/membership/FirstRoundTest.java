package io.miso.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings.Seed;
import org.junit.jupiter.api.Test;

final class FirstRoundTest {
  private static final NodeId ONE = new NodeId(0, 1);
  private static final NodeId TWO = new NodeId(0, 2);

  private final FirstRound round = new FirstRound();

  @Test
  void restartedNodeThatHasMetAllFormerPeers_doesNotWaitForALookup() {
    round.expectFormerPeer(ONE);
    round.expectFormerPeer(TWO);
    round.expectLooks(1);

    round.met(ONE);
    assertThat(round.isOver()).isFalse();
    round.met(TWO);
    assertThat(round.isOver()).isTrue();
  }

  @Test
  void newNode_waitsForItsLookups() {
    round.expectLooks(1);

    round.met(ONE);
    assertThat(round.isOver()).isFalse();
    round.looked();
    assertThat(round.isOver()).isTrue();
  }

  @Test
  void formerPeers_replaceNeitherTheParentNorAnOpenDial() {
    Seed address = new Seed("127.0.0.1", 1);
    round.expectParent();
    round.expectFormerPeer(ONE);
    round.expectLooks(1);

    round.met(ONE);
    round.dialling(address);
    round.parentSettled();
    assertThat(round.isOver()).isFalse();
    round.settled(address);
    assertThat(round.isOver()).isTrue();
  }
}
