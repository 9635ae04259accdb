package io.miso.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class AgreedClockCoreTest {
  private static final long YEAR = Duration.ofDays(365).toMillis();
  private static final long HOUR = Duration.ofHours(1).toMillis();

  /** Of a machine whose clock somebody may set. */
  private static final class Machine implements NodeClock {
    private long steadyMs = 7;
    private long setMs = 1_000_000;

    @Override
    public long millis() {
      return setMs + steadyMs;
    }

    @Override
    public long steadyMillis() {
      return steadyMs;
    }
  }

  private final Machine machine = new Machine();
  private final AgreedClock clock = new AgreedClock(machine, Duration.ofMinutes(1));
  private final NodeId one = new NodeId(0, 1);
  private final NodeId two = new NodeId(0, 2);
  private final NodeId three = new NodeId(0, 3);

  @Test
  void clockThatGoesEvenly_isFollowed_alsoWhereItIsCorrectedBitByBit() {
    for (int minutes = 0; minutes < 1_000; minutes++) {
      machine.steadyMs += 60_000;
      machine.setMs += 500;
      assertThat(clock.millis()).isEqualTo(machine.millis());
    }
  }

  @Test
  void clockThatWasSet_countsOnceAnotherNodeHasThatTime() {
    long beforeMs = machine.millis();
    clock.hasTime(one, beforeMs);
    machine.setMs += YEAR;
    machine.steadyMs += 5;
    assertThat(clock.millis()).isEqualTo(beforeMs + 5);
    clock.hasTime(one, beforeMs + 5);
    assertThat(clock.millis()).isEqualTo(beforeMs + 5);

    clock.hasTime(two, machine.millis() + 100);
    assertThat(clock.millis()).isEqualTo(machine.millis());
  }

  @Test
  void nodeWithoutPeers_followsACorrectionAtOnce() {
    for (long stepMs : new long[] {YEAR, -HOUR}) {
      machine.setMs += stepMs;
      assertThat(clock.millis()).isEqualTo(machine.millis());
    }
  }

  @Test
  void peerWithAThirdTime_doesNotDelayACorrection() {
    clock.hasTime(one, machine.millis() + HOUR);
    machine.setMs += YEAR;
    assertThat(clock.millis()).isEqualTo(machine.millis());
  }

  @Test
  void nodesThatAreCorrectedTogether_confirmEachOther() {
    AgreedClock peer = new AgreedClock(machine, Duration.ofMinutes(1));
    for (long stepMs : new long[] {0, YEAR}) {
      machine.setMs += stepMs;
      clock.hasTime(two, peer.reportedMillis());
      peer.hasTime(one, clock.reportedMillis());
    }
    assertThat(clock.millis()).isEqualTo(machine.millis()).isEqualTo(peer.millis());
  }

  @Test
  void clockThatWasSet_countsAfterAnHour_ifOnlyOnePeerDisagrees() {
    clock.hasTime(one, machine.millis());
    machine.setMs += YEAR;
    machine.steadyMs += HOUR - 10;
    clock.hasTime(one, machine.millis() - YEAR);
    assertThat(clock.millis()).isLessThan(YEAR);
    machine.steadyMs += 10;
    assertThat(clock.millis()).isEqualTo(machine.millis());
  }

  @Test
  void nodeThatStartsWithAWrongClock_takesTheTimeOfMost() {
    long rightMs = machine.millis() - YEAR;
    clock.hasTime(one, rightMs);
    assertThat(clock.millis()).as("one against one").isEqualTo(machine.millis());
    clock.hasTime(two, rightMs + 20);
    assertThat(clock.millis()).isBetween(rightMs, rightMs + 20);

    machine.setMs -= YEAR;
    clock.hasTime(three, rightMs + 30);
    assertThat(clock.millis()).as("it was set right").isEqualTo(machine.millis());
  }

  @Test
  void clockThatIsSetRight_isNotAheadMeanwhile() {
    machine.setMs -= YEAR;
    AgreedClock late = new AgreedClock(machine, Duration.ofMinutes(1));
    long rightMs = machine.millis() + YEAR;
    late.hasTime(one, rightMs);
    late.hasTime(two, rightMs);
    assertThat(late.millis()).isEqualTo(rightMs);

    machine.setMs += YEAR;
    assertThat(late.millis()).as("before the next heartbeat").isEqualTo(rightMs);
  }

  @Test
  void clockThatWasSetWrong_doesNotCountAfterAnHour_whereOthersHaveAnotherTime() {
    long beforeMs = machine.millis();
    clock.hasTime(one, beforeMs);
    machine.setMs += YEAR;
    for (int minutes = 0; minutes < 100; minutes++) {
      late(minutes, beforeMs);
    }
  }

  private void late(int minutes, long beforeMs) {
    long rightMs = beforeMs + minutes * 60_000L;
    assertThat(clock.millis()).as("before the heartbeats of minute %s", minutes).isEqualTo(rightMs);
    clock.hasTime(one, rightMs);
    clock.hasTime(two, rightMs);
    machine.steadyMs += 60_000;
  }
}
