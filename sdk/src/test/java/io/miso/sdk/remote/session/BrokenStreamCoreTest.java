package io.miso.sdk.remote.session;

import static io.miso.sdk.remote.session.CoreFixture.counter;
import static io.miso.sdk.remote.session.CoreFixture.name;
import static io.miso.sdk.remote.session.CoreFixture.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.session.v1.Moving;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.ReadRights;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.sdk.MisoException;
import io.miso.sdk.WhileAway;
import io.miso.sdk.remote.session.CoreFixture.Caller;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Streams that break, sessions that are not resumed, and the time until there is a stream. */
final class BrokenStreamCoreTest {

  private CoreFixture fixture = CoreFixture.create();

  @Test
  void resumedSession_appliesNothingTwice_whereverTheAnswerWasLost() {
    fixture.connect();
    Caller arrived = fixture.add(counter("sum"), 1);
    fixture.send();
    fixture.arriveAtNode();
    Caller lostOnTheWay = fixture.add(counter("sum"), 2);
    fixture.send();
    fixture.lose();
    Caller neverSent = fixture.add(counter("sum"), 4);
    fixture.connect();

    assertThat(arrived.result.getCount()).isEqualTo(1);
    assertThat(lostOnTheWay.result.getCount()).isEqualTo(3);
    assertThat(neverSent.result.getCount()).isEqualTo(7);
    assertThat(fixture.node.sessions()).isEqualTo(1);
  }

  @Test
  void refusedResume_leavesWhatWasSentUnconfirmed_asksReadsAgain_andSendsTheRest() {
    fixture.connect();
    Caller sent = fixture.add(counter("sum"), 1);
    Caller read = fixture.perform(counter("sum"), read());
    fixture.send();
    fixture.arriveAtNode();
    fixture.node.restart();
    fixture.lose();
    Caller unsent = fixture.add(counter("sum"), 2);
    fixture.connect();

    assertThat(sent.failure).isInstanceOf(MisoException.Unconfirmed.class);
    assertThat(read.result.getCount()).isEqualTo(1);
    assertThat(unsent.result.getCount()).isEqualTo(3);
  }

  /** By that a restarted node knows whether its disk has all that this client was told. */
  @Test
  void nextStream_namesTheCommit_thatTheNodeToldOfLastInThisSession() {
    fixture.connect();
    fixture.add(counter("sum"), 1);
    fixture.send();
    fixture.arriveAtNode();
    fixture.core.received(fixture.stream.tellAll().toBuilder().setCommit(7).build(), fixture.now);
    fixture.lose();
    assertThat(fixture.core.hello().getHello().getCommit()).isEqualTo(7);

    fixture.connect();
    fixture.lose();
    assertThat(fixture.core.hello().getHello().getCommit()).as("nothing new").isEqualTo(7);

    fixture.node.restart();
    fixture.connect();
    assertThat(fixture.core.hello().getHello().getCommit())
        .as("of another session")
        .isZero();
  }

  @Test
  void nodeThatMoves_isSentNothingMore_answersWhatItHas_andGetsTheRestAtItsNewPlace() {
    fixture.connect();
    Caller sent = fixture.add(counter("sum"), 1);
    fixture.send();
    fixture.core.received(
        ServerFrame.newBuilder().setMoving(Moving.getDefaultInstance()).build(), fixture.now);
    Caller unsent = fixture.add(counter("sum"), 2);
    fixture.exchange();

    assertThat(fixture.core.isStreamDone()).isTrue();
    assertThat(sent.result.getCount()).isEqualTo(1);
    assertThat(unsent.isTold()).isFalse();

    fixture.node.restart();
    fixture.lose();
    fixture.connect();

    assertThat(unsent.result.getCount()).isEqualTo(3);
  }

  @Test
  void withoutResume_whatWasSentIsUnconfirmedAtOnce() {
    fixture = new CoreFixture(new WhileAway(10, Duration.ofSeconds(5), true), false, 10, 10);
    fixture.connect();
    Caller sent = fixture.add(counter("sum"), 1);
    fixture.send();
    fixture.lose();

    assertThat(sent.failure).isInstanceOf(MisoException.Unconfirmed.class);
    assertThat(fixture.core.hello().getHello().getResume().isEmpty()).isTrue();
  }

  @Test
  void questionForRights_isAskedAgain_asItChangesNothing() {
    fixture = new CoreFixture(new WhileAway(10, Duration.ofSeconds(5), true), false, 10, 10);
    fixture.connect();
    Caller asked = fixture.perform(
        counter("seats"),
        Operation.newBuilder().setReadRights(ReadRights.getDefaultInstance()).build());
    fixture.send();
    fixture.lose();

    assertThat(asked.isTold()).isFalse();
  }

  @Test
  void operationThatIsAnsweredTooLate_isUnconfirmed_andKeepsItsNumber() {
    fixture.connect();
    Caller late = fixture.add(counter("sum"), 1);
    Caller read = fixture.perform(counter("sum"), read());
    fixture.send();
    fixture.arriveAtNode();
    fixture.pass(CoreFixture.CALL_TIMEOUT);
    Caller next = fixture.add(counter("sum"), 2);

    assertThat(late.failure)
        .isInstanceOf(MisoException.Unconfirmed.class)
        .hasMessageContaining("deadline");
    assertThat(read.failure).isInstanceOf(MisoException.Unavailable.class);

    fixture.lose();
    fixture.connect();

    assertThat(next.result.getCount()).isEqualTo(3);
    assertThat(fixture.node.applied(name(counter("sum")))).hasSize(2);
  }

  @Test
  void byDefault_operationsWaitForAnAttempt_andEndAtOnceAfterItHasFailed() {
    Caller waiting = fixture.add(counter("sum"), 1);
    assertThat(waiting.isTold()).isFalse();

    fixture.core.lost("refused", fixture.now);
    Caller later = fixture.add(counter("sum"), 2);

    assertThat(waiting.failure)
        .isInstanceOf(MisoException.Unavailable.class)
        .hasMessageContaining("refused");
    assertThat(later.failure)
        .isInstanceOf(MisoException.Unavailable.class)
        .hasMessageContaining("MISO_HOST_PORT");
  }

  @Test
  void nodeThatSaidItGoesOn_isWaitedFor_throughFailedAttempts() {
    fixture.connect();
    fixture.core.received(
        ServerFrame.newBuilder().setMoving(Moving.getDefaultInstance()).build(), fixture.now);
    Caller waiting = fixture.add(counter("sum"), 1);
    fixture.lose();
    fixture.core.lost("refused", fixture.now);
    fixture.pass(CoreFixture.CALL_TIMEOUT.minusMillis(1));
    fixture.core.lost("refused", fixture.now);
    Caller later = fixture.add(counter("sum"), 2);
    assertThat(waiting.isTold() || later.isTold()).isFalse();

    fixture.pass(Duration.ofMillis(1));
    fixture.core.lost("refused", fixture.now);

    assertThat(waiting.failure).isInstanceOf(MisoException.Unavailable.class);
    assertThat(later.failure).isInstanceOf(MisoException.Unavailable.class);
  }

  @Test
  void connectionAfterAFailedAttempt_isWaitedForAgain() {
    fixture.core.lost("refused", fixture.now);
    fixture.core.connected();
    Caller waiting = fixture.add(counter("sum"), 1);
    fixture.connect();

    assertThat(waiting.result.getCount()).isEqualTo(1);
  }

  @Test
  void attemptThatHangs_isWaitedForAsLongAsSet() {
    Caller waiting = fixture.add(counter("sum"), 1);
    fixture.pass(CoreFixture.PATIENCE.minusMillis(1));
    assertThat(waiting.isTold()).isFalse();
    fixture.pass(Duration.ofMillis(1));

    assertThat(waiting.failure).isInstanceOf(MisoException.Unavailable.class);
  }

  @Test
  void timeoutOfTheFirstAttempt_startsAfterTheStartup() {
    fixture.core.startsUntil(fixture.now + Duration.ofSeconds(20).toNanos());
    fixture.pass(Duration.ofSeconds(8));
    Caller waiting = fixture.add(counter("sum"), 1);
    fixture.pass(CoreFixture.PATIENCE.plusSeconds(12).minusMillis(1));
    assertThat(waiting.isTold()).isFalse();
    fixture.pass(Duration.ofMillis(1));

    assertThat(waiting.failure).isInstanceOf(MisoException.Unavailable.class);
  }

  @Test
  void startup_doesNotExtendAnOfflineQueue() {
    fixture = new CoreFixture(WhileAway.buffer(2, Duration.ofSeconds(1)), true, 10, 10);
    fixture.core.startsUntil(fixture.now + Duration.ofSeconds(20).toNanos());
    Caller waiting = fixture.add(counter("sum"), 1);
    fixture.pass(Duration.ofSeconds(1));

    assertThat(waiting.failure).isInstanceOf(MisoException.Unavailable.class);
  }

  @Test
  void startup_doesNotExtendALaterOutage() {
    fixture.core.startsUntil(fixture.now + Duration.ofSeconds(20).toNanos());
    fixture.connect();
    fixture.lose();
    Caller waiting = fixture.add(counter("sum"), 1);
    fixture.pass(CoreFixture.PATIENCE);

    assertThat(waiting.failure).isInstanceOf(MisoException.Unavailable.class);
  }

  @Test
  void failFast_waitsForNothing() {
    fixture = new CoreFixture(WhileAway.failFast(), true, 10, 10);
    assertThat(fixture.add(counter("sum"), 1).failure)
        .isInstanceOf(MisoException.Unavailable.class);
    fixture.connect();
    assertThat(fixture.add(counter("sum"), 1).isTold()).isFalse();
    fixture.lose();

    assertThat(fixture.callers.get(1).failure).isInstanceOf(MisoException.Unavailable.class);
  }

  @Test
  void buffer_holdsSoManyForSoLong_throughFailedAttempts() {
    fixture = new CoreFixture(WhileAway.buffer(2, Duration.ofMinutes(1)), true, 10, 10);
    fixture.core.lost("refused", fixture.now);
    Caller first = fixture.add(counter("sum"), 1);
    fixture.pass(Duration.ofSeconds(59));
    Caller second = fixture.add(counter("sum"), 2);
    Caller third = fixture.add(counter("sum"), 4);
    fixture.pass(Duration.ofSeconds(1));
    fixture.connect();

    assertThat(first.failure).isInstanceOf(MisoException.Unavailable.class);
    assertThat(second.result.getCount()).isEqualTo(2);
    assertThat(third.failure)
        .isInstanceOf(MisoException.Unavailable.class)
        .hasMessageContaining("the queue is full");
  }
}
