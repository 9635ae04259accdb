package io.miso.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.identity.NodeId;
import io.miso.node.identity.StartupPace;
import io.miso.node.settings.NodeSettings.Seed;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FirstRoundCoreTest {
  private static final Seed ONE = new Seed("10.0.0.1", 5001);
  private static final Seed OTHER = new Seed("10.0.0.2", 5001);
  private static final NodeId PEER = new NodeId(0, 1);
  private static final NodeId OTHER_PEER = new NodeId(0, 2);

  private final FirstRound round = new FirstRound();

  @Test
  void nodeWithoutAWayToLook_waitsForNothing() {
    round.expectLooks(0);

    assertThat(round.isOver()).isTrue();
  }

  @Test
  void roundIsOver_whenEveryWayLookedAndEveryAddressIsSettled() {
    round.expectLooks(2);
    round.dialling(ONE);
    round.looked();
    round.dialling(OTHER);
    round.settled(ONE);
    round.looked();
    assertThat(round.isOver()).isFalse();

    round.settled(OTHER);

    assertThat(round.isOver()).isTrue();
  }

  @ParameterizedTest(name = "a start of {0} ms extends {1} ms to {2} ms")
  @CsvSource({
    "1000, 5000, 5000",
    "10000, 5000, 20000",
    "90000, 5000, 60000",
    "90000, 120000, 120000"
  })
  void slowStart_extendsATimeout_untilTheRoundIsOver(
      long startMs, long timeoutMs, long extendedMs) {
    Duration configured = Duration.ofMillis(timeoutMs);
    round.setPace(new StartupPace(Duration.ofMillis(startMs)));

    assertThat(round.timeout(configured)).hasMillis(extendedMs);
    round.timeOut();
    assertThat(round.timeout(configured)).isEqualTo(configured);
  }

  @ParameterizedTest
  @ValueSource(strings = {"peer", "redials", "timeout"})
  void seed_delaysItsOperationsAndItsReadiness_forRedials(String end) {
    round.expectRedials();
    round.expectLooks(0);
    CompletionStage<Void> operations = round.overFor("f");
    assertThat(round.isOver()).isTrue();
    assertThat(round.awaitsRedials()).isTrue();
    assertThat(operations).isNotCompleted();
    assertThat(round.ready()).isNotCompleted();

    switch (end) {
      case "peer" -> round.met(PEER);
      case "redials" -> round.redialsAreOver();
      default -> round.timeOut();
    }

    assertThat(operations).isCompleted();
    assertThat(round.ready()).isCompleted();
    assertThat(round.isInconclusive()).isFalse();
  }

  @Test
  void functionsThatAreUpToDate_doNotWait_andTheNodeIsReady() {
    round.areUpToDate(Set.of("here"));
    round.expectLooks(1);

    assertThat(round.overFor("here")).isCompleted();
    assertThat(round.ready()).isCompleted();
    assertThat(round.overFor("new")).isNotCompleted();

    round.looked();

    assertThat(round.overFor("new")).isCompleted();
  }

  @Test
  void addressThatSettlesWhileOthersLook_doesNotEndTheRound() {
    round.expectLooks(1);
    round.dialling(ONE);
    round.settled(ONE);
    assertThat(round.isOver()).isFalse();

    round.looked();

    assertThat(round.isOver()).isTrue();
  }

  @Test
  void addressDialledAfterTheLooks_isNotWaitedFor() {
    round.expectLooks(1);
    round.dialling(ONE);
    round.looked();
    round.dialling(OTHER);

    round.settled(ONE);

    assertThat(round.isOver()).isTrue();
  }

  @Test
  void seed_awaitsTheNodesThatItsFirstPeerIntroduces() {
    round.expectRedials();
    round.expectLooks(0);
    round.expectAnotherLook();
    round.dialling(OTHER);
    round.looked();
    round.met(PEER);
    assertThat(round.overFor("f")).isNotCompleted();

    round.settled(OTHER);

    assertThat(round.overFor("f")).isCompleted();
  }

  @Test
  void timeout_endsTheRound_andWhatComesLaterIsHarmless() {
    round.expectLooks(1);
    round.dialling(ONE);

    round.timeOut();
    round.looked();
    round.settled(ONE);
    round.settled(OTHER);

    assertThat(round.over().toCompletableFuture()).isCompletedWithValue(null);
  }

  @Test
  void restartedNodeThatHasMetAllFormerPeers_doesNotWaitForALookup() {
    round.expectFormerPeer(PEER);
    round.expectFormerPeer(OTHER_PEER);
    round.expectLooks(1);

    round.met(PEER);
    assertThat(round.isOver()).isFalse();
    round.met(OTHER_PEER);
    assertThat(round.isOver()).isTrue();
  }

  @Test
  void newNode_waitsForItsLookups() {
    round.expectLooks(1);

    round.met(PEER);
    assertThat(round.isOver()).isFalse();
    round.looked();
    assertThat(round.isOver()).isTrue();
  }

  @Test
  void formerPeers_replaceNeitherTheParentNorAnOpenDial() {
    round.expectParent();
    round.expectFormerPeer(PEER);
    round.expectLooks(1);

    round.met(PEER);
    round.dialling(ONE);
    round.parentSettled();
    assertThat(round.isOver()).isFalse();
    round.settled(ONE);
    assertThat(round.isOver()).isTrue();
  }
}
