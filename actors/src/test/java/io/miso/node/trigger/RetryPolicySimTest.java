package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.TriggerRequest.Action;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RetryPolicySimTest {
  @ParameterizedTest
  @ValueSource(ints = {400, 404, 500, 503})
  void outage_makesNoDeadLetter(int status) {
    try (Chain chain = new Chain(1, 0)) {
      chain.receiver.status = event -> status;
      chain.add(Chain.spec().setAttempts(1).setBatch(4));
      chain.append(0, "sales", 6);
      chain.count(0, "visits");
      chain.pass(15_000);
      chain.receiver.status = event -> 200;
      chain.pass(5_000);
      assertThat(chain.receiver.values("sales")).isEqualTo(chain.appended("sales"));
      assertThat(chain.receiver.values("visits")).containsExactly("1");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void entriesThatAlwaysFail_becomeDeadLetters_evenInTheOnlyStream(int batch) {
    try (Chain chain = new Chain(1, 0)) {
      chain.receiver.status =
          event -> Set.of("0", "2", "3", "4").contains(event.value()) ? 502 : 200;
      chain.add(Chain.spec().setAttempts(2).setBatch(batch).setConsume(true));
      chain.append(0, "sales", 8);
      chain.await("only the dead letters stay", () -> chain.length(0, "sales") == 4);
      assertThat(chain.receiver.values("sales")).containsExactly("1", "5", "6", "7");
      assertThat(chain.figures().getDeadLetters()).isEqualTo(4);
      assertThat(chain.figures().getDelivered()).isEqualTo(4);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void entryThatIsDeferredForAnHour_becomesADeadLetter_exceptInAnOutage(boolean isOutage) {
    try (Chain chain = new Chain(1, 0)) {
      chain.receiver.status = event -> isOutage || event.value().equals("0") ? 503 : 200;
      chain.add(Chain.spec().setAttempts(2));
      chain.append(0, "sales", 3);
      chain.pass(10_000);
      assertThat(chain.receiver.accepted).isEmpty();
      chain.cluster.pause(0);
      chain.cluster.advance(Duration.ofHours(1));
      chain.cluster.resume(0);
      chain.pass(20_000);
      chain.receiver.status = event -> 200;
      chain.pass(5_000);
      assertThat(chain.figures().getDeadLetters()).isEqualTo(isOutage ? 0 : 1);
      assertThat(chain.receiver.values("sales"))
          .isEqualTo(chain.appended("sales").subList(isOutage ? 0 : 1, 3));
    }
  }

  @Test
  void probeThatMeetsTheEndOfAnOutage_isRepeatedInItsTurn() {
    try (Chain chain = new Chain(1, 0)) {
      chain.receiver.status =
          event -> event.value().equals("0") && chain.receiver.accepted.isEmpty() ? 500 : 200;
      chain.add(Chain.spec().setAttempts(1));
      chain.append(0, "sales", 3);
      chain.pass(3_000);
      assertThat(chain.receiver.values("sales")).containsExactly("1", "0", "1", "2");
    }
  }

  @Test
  void skip_makesADeadLetterOfTheFailingEntry_onWhicheverNodeDelivers() {
    try (Chain chain = new Chain(2, 0)) {
      chain.receiver.status = event -> event.value().equals("1") ? 503 : 200;
      chain.add(Chain.spec().setBatch(4));
      chain.append(0, "sales", 4);
      chain.pass(6_000);
      assertThat(chain.receiver.values("sales")).containsExactly("0");
      chain.ask(Action.SKIP);
      chain.pass(2_000);
      chain.receiver.status = event -> 200;
      chain.ask(Action.RETRY);
      chain.pass(2_000);
      assertThat(chain.receiver.values("sales")).containsExactly("0", "2", "3", "1");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 503})
  void rejectedKeys_doNotDelayALaterChange(int status) {
    try (Chain chain = new Chain(1, 0)) {
      chain.receiver.status = event -> event.key().equals("good") ? 200 : status;
      chain.add(Chain.spec());
      IntStream.range(0, 100).forEach(key -> chain.count(0, "bad-" + key));
      chain.pass(2_000);
      chain.count(0, "good");
      chain.pass(1_500);
      assertThat(chain.receiver.values("good")).containsExactly("1");
    }
  }

  /** A limit of 0 refuses all arrays. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  void batchSizeThatWorks_isKept(int limit) {
    try (Chain chain = new Chain(1, 0)) {
      chain.receiver.maxBatch = limit;
      chain.add(Chain.spec().setBatch(20).setAttempts(1));
      chain.append(0, "sales", 200);
      chain.awaitEntries("sales");
      assertThat(chain.receiver.requests).hasValueLessThan(200 / Math.max(1, limit) + 12);
    }
  }

  @Test
  void badEntry_leavesTheBatchSize() {
    try (Chain chain = new Chain(1, 0)) {
      chain.receiver.status = event -> event.value().equals("3") ? 500 : 200;
      chain.add(Chain.spec().setBatch(50).setAttempts(1));
      chain.append(0, "sales", 200);
      chain.await("the others arrive", () -> chain.receiver.accepted.size() == 199);
      assertThat(chain.receiver.requests).hasValueLessThan(18);
    }
  }

  @Test
  void largeEntries_areDeliveredOneAtATime() {
    try (Chain chain = new Chain(1, 1, 0, Map.of("miso.triggers.max-event-bytes", "1 KiB"))) {
      chain.add(Chain.spec());
      String scan = "x".repeat(5_000);
      IntStream.range(0, 3)
          .forEach(log ->
              chain.write(0, "scans-" + log, CrdtType.LOG, new Update.Append(Value.of(scan), 0)));
      chain.pass(3_000);
      assertThat(chain.receiver.accepted)
          .extracting(Receiver.Seen::value)
          .containsExactly(scan, scan, scan);
      assertThat(chain.receiver.maxInFlight).hasValue(1);
    }
  }

  @Test
  void unchangedValue_isNoEvent_unlessTheReceiverMayHaveAnother() {
    try (Chain chain = new Chain(1, 0)) {
      chain.add(Chain.spec());
      assign(chain, "open");
      assign(chain, "open");
      assertThat(chain.receiver.requests).hasValue(1);

      chain.receiver.status = event -> event.value().contains("paid") ? 504 : 200;
      assign(chain, "paid");
      assign(chain, "open");
      assertThat(chain.receiver.accepted).hasSize(2);

      chain.receiver.delayMs = 20_000;
      assign(chain, "paid");
      assign(chain, "open");
      chain.crash(0);
      chain.start(0);
      chain.await("the value is sent again", () -> chain.receiver.accepted.size() == 3);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void unchangedValue_isNoEventAfterARollingRestart(int hubs) {
    try (Chain chain = new Chain(hubs, 0)) {
      chain.add(Chain.spec());
      assign(chain, "open");
      for (int hub = 0; hub < hubs; hub++) {
        chain.stop(hub);
        chain.start(hub);
        chain.pass(5_000);
        assign(chain, "open");
      }
      assign(chain, "paid");
      assertThat(chain.receiver.requests).hasValue(2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void successor_sendsAValueAgain_ifARequestHasNoReceipt(boolean crashes) {
    try (Chain chain = new Chain(2, 0)) {
      chain.receiver.status = event -> event.value().contains("paid") ? 504 : 200;
      chain.receiver.retryAfter = "600";
      chain.add(Chain.spec());
      assign(chain, "open");
      assign(chain, "paid");
      assign(chain, "open");
      assertThat(chain.receiver.accepted).hasSize(1);
      if (crashes) {
        chain.crash(chain.deliverer());
      } else {
        chain.stop(chain.deliverer());
      }
      chain.await("the value is sent again", () -> chain.receiver.accepted.size() == 2);
    }
  }

  @Test
  void unchangedLargeValue_isNoEvent() {
    try (Chain chain = new Chain(1, 0)) {
      String scan = "x".repeat(2 << 20);
      chain.add(Chain.spec());
      assign(chain, scan + "a");
      assign(chain, scan + "a");
      assertThat(chain.receiver.requests).hasValue(1);
      assign(chain, scan + "b");
      assertThat(chain.receiver.requests).hasValue(2);
    }
  }

  private static void assign(Chain chain, String value) {
    chain.write(0, "order", CrdtType.MV_REGISTER, new Update.RegisterAssign(Value.of(value)));
    chain.pass(2_500);
  }
}
