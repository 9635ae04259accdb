package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.Field;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.DeadLetter;
import io.miso.grpc.node.v1.TriggerFigures;
import io.miso.grpc.node.v1.TriggerRequest;
import io.miso.grpc.node.v1.TriggerRequest.Action;
import io.miso.grpc.node.v1.TriggerStatus;
import io.miso.node.codec.JsonText;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.storage.MemoryDisk;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TriggersClusterSimTest {
  @Test
  void lateEntries_areDeliveredOnce_andConsumedInTheShop() {
    try (Chain chain = new Chain(2, 1)) {
      chain.add(Chain.spec().setBatch(7).setConsume(true));
      chain.cluster.network().isolate(chain.cluster.node(2));
      chain.append(2, "sales", 30);
      chain.pass(2_000);
      chain.append(0, "sales", 3);
      chain.await("the later entries arrive first", () -> chain.receiver.accepted.size() == 3);
      chain.cluster.network().heal();
      chain.await("the shop's log is empty", () -> chain.length(2, "sales") == 0);

      assertThat(chain.receiver.values("sales").subList(3, 33))
          .isEqualTo(chain.appended("sales").subList(0, 30));
      chain.assertNoRepeats();
      assertThat(chain.figures().getDelivered()).isEqualTo(33);
      assertThat(chain.figures().getTrimmed()).isZero();
      assertThat(chain.triggers(2)).isEmpty();
      assertThat(chain.cluster.node(2).copies(ObjectKey.TRIGGER_FUNCTION)).isZero();
    }
  }

  @Test
  void editOfADocument_deliversItsWholeValue() {
    try (Chain chain = new Chain(1, 0)) {
      chain.add(Chain.spec());
      for (String edit : List.of("{\"a\":1}", "{\"b\":2}")) {
        DocumentPatch patch =
            DocumentPatch.of(DocumentPatch.Op.MERGE, JsonPointer.ROOT, JsonText.object(edit));
        chain.write(0, "state", CrdtType.DOCUMENT, new Update.Patch(patch));
        chain.pass(4_000);
      }

      assertThat(chain.receiver.values("state")).containsExactly("{\"a\":1}", "{\"a\":1,\"b\":2}");
    }
  }

  @Test
  void delivererWhoseFunctionIsFull_leavesTheTriggerToAPeer() {
    try (Chain chain = new Chain(2, 0)) {
      chain.add(Chain.spec());
      chain.pass(2_000);
      int full = chain.deliverer();

      chain.cluster.node(full).exceedQuotas(Chain.FUNCTION);
      chain.append(1 - full, "sales", 3);

      chain.await("the entries arrive", () -> chain.receiver.accepted.size() == 3);
      assertThat(chain.deliverer()).isEqualTo(1 - full);
    }
  }

  @Test
  void olderData_isNeitherDeliveredNorConsumed_unlessAskedFor() {
    try (Chain chain = new Chain(2, 0)) {
      chain.append(1, "sales", 5, 3);
      chain.count(1, "visits");
      chain.add(Chain.spec().setConsume(true));
      chain.append(0, "sales", 1);
      chain.pass(4_000);
      chain.crash(chain.deliverer());
      chain.pass(5_000);
      assertThat(chain.receiver.accepted).extracting(Receiver.Seen::value).containsExactly("5");

      chain.ask(Action.REMOVE);
      chain.add(Chain.spec().setExisting(true));
      chain.pass(4_000);
      assertThat(chain.receiver.values("sales")).containsExactly("5", "2", "3", "4");
      assertThat(chain.receiver.values("visits")).containsExactly("1");
      assertThat(chain.figures().getTrimmed()).isZero();
    }
  }

  @Test
  void deletionsAndExpiries_outlastAPauseAndACrash_andThenLeaveNothing() {
    try (Chain chain = new Chain(1, 0)) {
      chain.add(Chain.spec().setBatch(10));
      chain.count(0, "deleted");
      chain.count(0, "expiring");
      chain.write(0, "expiring", CrdtType.PNCOUNTER, new Update.Expire(25_000, true));
      chain.pass(2_000);
      chain.ask(Action.PAUSE);
      chain.delete(0, "deleted");
      chain.count(0, "brief");
      chain.delete(0, "brief");
      chain.pass(15_000);
      assertThat(chain.figures().getPending()).isEqualTo(2);
      chain.crash(0);
      chain.pass(15_000);
      chain.start(0);
      chain.ask(Action.RESUME);
      chain.await(
          "the tombstones are dropped", () -> chain.cluster.node(0).copies(Chain.FUNCTION) == 0);

      assertThat(chain.receiver.accepted)
          .extracting(event -> event.key() + " " + event.type())
          .containsExactlyInAnyOrder(
              "deleted io.miso.key.changed",
              "expiring io.miso.key.changed",
              "deleted io.miso.key.deleted",
              "brief io.miso.key.deleted",
              "expiring io.miso.key.expired");
      chain.ask(Action.REMOVE);
      chain.await(
          "the ledger is deleted",
          () -> chain.cluster.node(0).copies(ObjectKey.TRIGGER_FUNCTION) == 0);
    }
  }

  @Test
  void expiryOfAField_isDeliveredAfterATakeover() {
    try (Chain chain = new Chain(2, 0)) {
      chain.add(Chain.spec());
      Field brief = new Field(Value.of("brief"), CrdtType.PNCOUNTER);
      chain.write(
          0,
          "cart",
          CrdtType.OR_MAP,
          new Update.MapUpdate(
              new Field(Value.of("tea"), CrdtType.PNCOUNTER), new Update.CounterAdd(1)));
      chain.write(
          0,
          "cart",
          CrdtType.OR_MAP,
          new Update.MapUpdate(
              brief,
              new Update.Lasting(new Update.CounterAdd(1), new Update.Expire(30_000, true))));
      chain.pass(27_000);
      chain.receiver.status = event -> 503;
      chain.pass(6_000);
      chain.crash(chain.deliverer());
      chain.receiver.accepted.clear();
      chain.receiver.status = event -> 200;
      chain.pass(6_000);
      assertThat(chain.receiver.values("cart"))
          .singleElement()
          .asString()
          .contains("tea")
          .doesNotContain("brief");
    }
  }

  @Test
  void rejectedEntry_becomesADeadLetter_blocksNothing_andStaysForARetry() {
    try (Chain chain = new Chain(2, 0)) {
      chain.receiver.status = event ->
          event.key().startsWith("bad") && Set.of("1", "7").contains(event.value()) ? 500 : 200;
      chain.add(Chain.spec().setBatch(10).setAttempts(3).setConsume(true));
      chain.deliverer();
      chain.append(0, "bad", 20);
      chain.count(0, "bad-count");
      chain.append(0, "good", 20);
      chain.pass(1_000);
      assertThat(chain.receiver.values("good")).hasSize(20);
      chain.await("only the dead letters stay", () -> chain.length(1, "bad") == 2);
      chain.crash(chain.deliverer());
      assertThat(chain.ask(Action.LIST_DEAD_LETTERS).getDeadLettersList())
          .extracting(DeadLetter::getName)
          .containsExactlyInAnyOrder("bad", "bad", "bad-count");

      chain.receiver.status = event -> event.value().equals("7") ? 400 : 200;
      chain.ask(Action.RETRY);
      chain.await(
          "one is rejected again",
          () ->
              chain.length(chain.deliverer(), "bad") == 1 && chain.figures().getDeadLetters() == 1);
      chain.ask(Action.DISCARD);
      chain.await("it is discarded", () -> chain.length(chain.deliverer(), "bad") == 0);
      assertThat(chain.receiver.values("bad")).hasSize(19).endsWith("1");
      assertThat(chain.receiver.values("bad-count")).containsExactly("1");
      assertThat(chain.figures().getDeadLetters()).isZero();
    }
  }

  @Test
  void unavailableReceiver_getsFewRequests_andMissesOnlyWhatIsCountedAsTrimmed() {
    try (Chain chain = new Chain(1, 0)) {
      chain.receiver.status = event -> 503;
      chain.add(Chain.spec().setAttempts(1).setConcurrency(3));
      IntStream.range(0, 50).forEach(key -> chain.count(0, "key-" + key));
      chain.append(0, "capped", 30, 10);
      chain.pass(20_000);
      assertThat(chain.receiver.requests).hasValueLessThan(35);
      assertThat(chain.figures().getLastError()).contains("503");
      assertThat(chain.figures().getLagMs()).isGreaterThan(19_000);

      chain.receiver.retryAfter = "20";
      chain.pass(2_000);
      chain.receiver.status = event -> 200;
      chain.pass(15_000);
      assertThat(chain.receiver.accepted).isEmpty();
      chain.pass(10_000);
      assertThat(chain.figures())
          .isEqualTo(TriggerFigures.newBuilder().setDelivered(60).setTrimmed(20).build());
      assertThat(chain.receiver.maxInFlight).hasValue(3);
    }
  }

  @Test
  void fullHeap_stillDeliversAndConsumes() {
    try (Chain chain = new Chain(1, 0)) {
      chain.add(Chain.spec().setConsume(true));
      chain.ask(Action.PAUSE);
      chain.append(0, "sales", 5);
      chain.cluster.node(0).heapIsFull(true);
      chain.ask(Action.RESUME);
      chain.await("the log is empty", () -> chain.length(0, "sales") == 0);
      assertThat(chain.receiver.values("sales")).isEqualTo(chain.appended("sales"));
    }
  }

  @Test
  void shopThatIsRestoredWhileItSells_losesAndRepeatsNothing() {
    try (Chain chain = new Chain(1, 1)) {
      chain.add(Chain.spec().setBatch(10).setConsume(true));
      chain.append(1, "sales", 10);
      MemoryDisk backup = chain.cluster.disk(1).copied();
      chain.append(1, "sales", 10);
      chain.awaitEntries("sales");
      chain.crash(1);
      chain.cluster.network().isolate(chain.cluster.node(1));
      chain.cluster.replaceDisk(1, backup);
      chain.start(1);
      chain.append(1, "sales", 15);
      chain.cluster.network().heal();
      chain.awaitEntries("sales");
      chain.await("the shop's log is empty", () -> chain.length(1, "sales") == 0);
      chain.assertNoRepeats();
      assertThat(chain.figures().getTrimmed()).isZero();
    }
  }

  @Test
  void whileThePrimaryIsDown_anotherNodeDelivers_andThePrimaryConsumesLater() {
    try (Chain chain =
        new Chain(1, 2, 1, Map.of("miso.functions.primaries", List.of("pos=node-1")))) {
      chain.add(Chain.spec().setConsume(true));
      chain.await("the primary delivers", () -> chain.deliverer() == 1);
      chain.crash(1);
      chain.append(2, "sales", 5);
      chain.awaitEntries("sales");
      chain.pass(3_000);
      assertThat(chain.figures().getLastError()).contains("cannot remove");
      chain.start(1);
      chain.await("the shop's log is empty", () -> chain.length(2, "sales") == 0);
      chain.assertNoRepeats();
    }
  }

  @Test
  void withFailover_theNextPrimaryContinues() {
    try (Chain chain = new Chain(
        1,
        3,
        0,
        Map.of(
            "miso.failover.voters",
            List.of("node-0", "node-1", "node-2"),
            "miso.failover.functions",
            List.of(Chain.FUNCTION)))) {
      chain.pass(10_000);
      chain.append(0, "older", 2);
      chain.add(Chain.spec().setConsume(true));
      int primary = chain.deliverer();
      int other = (primary + 1) % 3;
      chain.append(other, "sales", 100);
      chain.count(other, "gone");
      chain.pass(1_000);
      chain.delete(other, "gone");
      chain.crash(primary);
      chain.awaitEntries("sales");
      chain.await("the log is empty", () -> chain.length(other, "sales") == 0);
      assertThat(chain.receiver.values("gone")).endsWith("");
      assertThat(chain.receiver.of("older")).isEmpty();
      assertThat(chain.figures().getTrimmed()).isZero();
    }
  }

  @Test
  void configuration_addsChangesAndRemovesATrigger_andAnOldOneUndoesNothing() {
    try (Chain chain = new Chain(1, 2, 0, configured("http://127.0.0.1/old?token=1"))) {
      chain.append(0, "sales", 3);
      chain.awaitEntries("sales");
      assertThat(chain.triggers(1).get(0).getUrl()).endsWith("/old");
      assertThatThrownBy(() -> chain.ask(Action.REMOVE)).hasMessageContaining("configuration");

      restart(chain, 0, configured("http://127.0.0.1/new"));
      restart(chain, 1, configured("http://127.0.0.1/old?token=1"));
      assertThat(chain.triggers(1).get(0).getUrl()).endsWith("/new");
      chain.stop(1);
      chain.cluster.replaceDisk(1);
      chain.cluster.restart(1, chain.hubWith(configured("http://127.0.0.1/old?token=1")));
      chain.down.clear();
      chain.pass(35_000);
      assertThat(chain.triggers(1).get(0).getUrl()).endsWith("/new");
      restart(chain, 0, configured("http://127.0.0.1/new"));
      chain.append(0, "sales", 3);
      chain.awaitEntries("sales");
      chain.assertNoRepeats();

      restart(chain, 0, Map.of());
      restart(chain, 1, configured("http://127.0.0.1/old?token=1"));
      assertThat(chain.triggers(1).get(0).getState()).isEqualTo("paused");
      chain.ask(Action.REMOVE);
      assertThat(chain.triggers(1)).isEmpty();
    }
  }

  @Test
  void triggerThatLeavesTheConfiguration_keepsItsProgressForSevenDays() {
    try (Chain chain = new Chain(1, 1, 0, configured("http://127.0.0.1/"))) {
      chain.append(0, "sales", 1);
      chain.awaitEntries("sales");
      restart(chain, 0, Map.of());
      chain.append(0, "sales", 2);
      chain.cluster.jumpClock(0, Duration.ofDays(6));
      chain.pass(2_000);
      assertThat(chain.receiver.accepted).hasSize(1);
      restart(chain, 0, configured("http://127.0.0.1/"));
      chain.awaitEntries("sales");
      chain.assertNoRepeats();

      restart(chain, 0, Map.of());
      chain.cluster.jumpClock(0, Duration.ofDays(7));
      chain.await("the trigger is removed", () -> chain.triggers(0).isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"function", "objects", "keys"})
  void mistypedSelection_losesNeitherEntriesNorDeletions(String option) {
    try (Chain chain = new Chain(1, 2, 0, configured("http://127.0.0.1/"))) {
      chain.count(0, "visits");
      chain.append(0, "sales", 1);
      chain.awaitEntries("sales");
      restart(chain, 0, configured(option, "typo"));
      restart(chain, 1, configured(option, "typo"));
      chain.append(1, "sales", 2);
      chain.delete(1, "visits");
      chain.pass(40_000);
      assertThat(chain.receiver.accepted).hasSize(2);
      assertThat(chain.triggers(1)).hasSize(1);

      restart(chain, 0, configured("http://127.0.0.1/"));
      chain.awaitEntries("sales");
      chain.await("the deletion arrives", () -> chain.receiver.of("visits").size() == 2);
      chain.assertNoRepeats();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void formerFunction_endsAfterSevenDays_orOnRequest(boolean isRequested) {
    try (Chain chain = new Chain(1, 1, 0, configured("http://127.0.0.1/"))) {
      restart(chain, 0, configured("function", "other"));
      chain.append(0, "sales", 1);
      assertThat(chain.triggers(0).get(0).getFormerRemovalMs()).isPositive();
      if (isRequested) {
        chain.ask(Action.REMOVE_FORMER);
      } else {
        chain.cluster.jumpClock(0, Duration.ofDays(7));
      }
      chain.await(
          "the progress is removed", () -> chain.triggers(0).get(0).getFormerRemovalMs() == 0);
      restart(chain, 0, configured("http://127.0.0.1/"));
      chain.append(0, "sales", 1);
      chain.pass(3_000);
      assertThat(chain.receiver.values("sales")).containsExactly("1");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ADD", "REPLACE", "RESUME"})
  void operator_takesOverATriggerThatHasLeftTheConfiguration(Action action) {
    try (Chain chain = new Chain(1, 1, 0, configured("http://127.0.0.1/"))) {
      restart(chain, 0, Map.of());
      chain.append(0, "sales", 2);
      chain.ask(action);
      chain.awaitEntries("sales");
      assertThat(chain.triggers(0).get(0).getRemovalMs()).isZero();
    }
  }

  @Test
  void replacedPattern_deliversTheNewlySelectedKeys_fromANodeThatMayDeliver() {
    try (Chain chain = new Chain(2, 0)) {
      restart(chain, 0, Map.of("miso.triggers.deliver", false));
      chain.add(Chain.spec().setKeys("a*"));
      chain.count(0, "a");
      chain.count(0, "b");
      chain.pass(3_000);
      assertThat(chain.deliverer()).isOne();
      assertThat(chain.receiver.accepted).hasSize(1);
      chain.ask(Action.REPLACE, Chain.spec().clearSecret());
      chain.pass(3_000);
      assertThat(chain.receiver.accepted).extracting(Receiver.Seen::key).containsExactly("a", "b");
    }
  }

  @Test
  void moreKeysThanFitIntoMemory_areFoundByAScan() {
    try (Chain chain = new Chain(1, 0)) {
      int keys = 4 * ChangedKeys.MAX_KEYS;
      chain.add(Chain.spec().setBatch(500));
      chain.ask(Action.PAUSE);
      for (int first = 0; first < keys; first += 500) {
        IntStream page = IntStream.range(first, first + 500);
        chain.cluster.call(() -> page.mapToObj(key ->
                chain.at(0).add(new CrdtKey(Chain.TILL, "key-" + key, CrdtType.PNCOUNTER), 1))
            .toList());
        chain.pass(50);
      }
      assertThat(chain.figures().getPending()).isLessThan(keys);
      chain.ask(Action.RESUME);
      chain.await("all keys arrive", () -> chain.figures().getLagMs() == 0);
      assertThat(chain.receiver.accepted).hasSize(keys);
    }
  }

  @Test
  void restartedNode_thatMeetsItsPeerLate_repeatsNothing() {
    try (Chain chain = new Chain(2, 0)) {
      chain.add(Chain.spec());
      int first = chain.deliverer();
      chain.append(first, "sales", 100);
      chain.stop(first);
      chain.cluster.network().isolate(chain.cluster.node(first));
      chain.start(first);
      chain.pass(15_000);
      chain.cluster.network().heal();
      chain.awaitEntries("sales");
      chain.assertNoRepeats();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 600_000})
  void shopThatRestartsWithABacklog_andKeepsSelling_keepsItsOrder(long ttlMs) {
    try (Chain chain = new Chain(1, 1)) {
      chain.add(Chain.spec().setBatch(500));
      chain.cluster.network().isolate(chain.cluster.node(1));
      chain.append(1, "sales", 2_000);
      if (ttlMs > 0) {
        chain.expire(1, "sales", ttlMs);
        chain.pass(10);
      }
      chain.crash(1);
      chain.cluster.network().heal();
      chain
          .cluster
          .network()
          .delay(chain.cluster.node(0), chain.cluster.node(1), Duration.ofMillis(400));
      chain.start(1);
      for (int sale = 0; sale < 50; sale++) {
        chain.append(1, "sales", 1);
        chain.pass(100);
      }
      chain.awaitEntries("sales");
      assertThat(chain.figures().getTrimmed()).isZero();
    }
  }

  @Test
  void triggerInAShop_deliversTheCloudsChanges_andStaysInTheShop() {
    try (Chain chain = new Chain(1, 1)) {
      chain.cluster.await(chain
          .at(1)
          .trigger(TriggerRequest.newBuilder()
              .setAction(Action.ADD)
              .setName("prices")
              .setSpec(Chain.spec())
              .build()));
      chain.append(0, "prices", 3);
      chain.awaitEntries("prices");
      chain.pass(3_000);
      assertThat(chain.triggers(0)).isEmpty();
      assertThat(chain.cluster.node(0).copies(ObjectKey.TRIGGER_FUNCTION)).isZero();
      assertThat(chain.cluster.await(chain.at(1).status()).getSite().toString())
          .doesNotContain(ObjectKey.TRIGGER_FUNCTION);
    }
  }

  @Test
  void eventThatCrashesTheReceiver_becomesADeadLetter_onlyWhileOthersSucceed() {
    try (Chain chain = new Chain(1, 0)) {
      chain.receiver.status = event -> event.key().equals("bad") ? 502 : 200;
      chain.receiver.retryAfter = "5";
      chain.add(Chain.spec().setAttempts(1));
      chain.append(0, "bad", 1);
      chain.pass(12_000);
      assertThat(chain.figures().getDeadLetters()).isZero();
      assertThat(chain.figures().getLastError()).contains("'bad'", "at entry");
      chain.count(0, "good");
      chain.pass(500);
      assertThat(chain.receiver.accepted).hasSize(1);
      chain.await("a dead letter", () -> chain.figures().getDeadLetters() == 1);

      chain.ask(Action.REPLACE, Chain.spec().setKeys("good").setAttempts(1));
      chain.append(0, "bad", 1);
      chain.receiver.status = event -> event.value().equals("0") ? 500 : 200;
      chain.ask(Action.RETRY);
      chain.pass(2_000);
      assertThat(chain.receiver.of("bad")).isEmpty();
    }
  }

  @Test
  void logThatNeverDrains_showsTheAgeOfItsBacklog() {
    try (Chain chain = new Chain(1, 0)) {
      chain.receiver.delayMs = 200;
      chain.add(Chain.spec());
      chain.append(0, "sales", 10);
      for (int second = 0; second < 30; second++) {
        chain.append(0, "sales", 5);
        chain.pass(1_000);
      }
      assertThat(chain.figures().getLagMs()).isBetween(1_000L, 12_000L);
      chain.awaitEntries("sales");
    }
  }

  @Test
  void receipt_outlastsItsTombstone_andThenExpires_andAPurgedLogIsCounted() {
    try (Chain chain = new Chain(1, 1)) {
      chain.add(Chain.spec());
      chain.count(1, "gone");
      chain.pass(3_000);
      chain.crash(1);
      chain.delete(0, "gone");
      chain.receiver.status = event -> event.key().equals("brief") ? 503 : 200;
      chain.append(0, "brief", 3);
      chain.write(0, "brief", CrdtType.LOG, new Update.Expire(1_000, true));
      chain.pass(3_000);
      chain.cluster.jumpClock(0, Duration.ofHours(3));
      chain.await("the entries are counted", () -> chain.figures().getTrimmed() == 3);
      chain.ask(Action.REPLACE, Chain.spec().setKeys("*"));
      chain.pass(3_000);
      assertThat(chain.receiver.values("gone")).containsExactly("1", "");

      chain.cluster.jumpClock(1, Duration.ofHours(3));
      chain.start(1);
      chain.await(
          "the tombstones are dropped", () -> chain.cluster.node(0).copies(Chain.FUNCTION) == 0);
      chain.pass(1_000);
      chain.cluster.jumpClock(0, Duration.ofHours(3));
      chain.cluster.jumpClock(1, Duration.ofHours(3));
      chain.await(
          "only the totals stay",
          () -> chain.cluster.node(0).copies(ObjectKey.TRIGGER_FUNCTION) == 1);
    }
  }

  @Test
  void configurationOnANodeWithoutTheData_deliversNoOlderData() {
    try (Chain chain = new Chain(2, 0)) {
      chain.append(1, "sales", 3);
      restart(chain, 0, configured("http://127.0.0.1/"));
      chain.append(1, "sales", 1);
      chain.pass(5_000);
      assertThat(chain.receiver.values("sales")).containsExactly("3");
    }
  }

  @Test
  void retryOnTheOtherSideOfAPartition_undoesNeitherAChangeNorARemoval() {
    try (Chain chain = new Chain(2, 0)) {
      chain.add(Chain.spec());
      for (Action action : List.of(Action.REPLACE, Action.REMOVE)) {
        chain.cluster.network().isolate(chain.cluster.node(1));
        chain.ask(action, Chain.spec().setBatch(5));
        chain.pass(1_000);
        chain.cluster.await(chain
            .at(1)
            .trigger(TriggerRequest.newBuilder()
                .setAction(Action.RETRY)
                .setName("sales")
                .build()));
        chain.cluster.network().heal();
        chain.pass(40_000);
        for (int hub = 0; hub < 2; hub++) {
          assertThat(chain.triggers(hub).stream().map(TriggerStatus::getBatch).toList())
              .isEqualTo(action == Action.REMOVE ? List.of() : List.of(5));
        }
      }
    }
  }

  @Test
  void logThatExpiresAgainAndAgainDuringAPause_hasEachEntryDeliveredOrCountedOnce() {
    try (Chain chain = new Chain(2, 0)) {
      chain.add(Chain.spec());
      for (int lifetime = 0; lifetime < 8; lifetime++) {
        chain.append(0, "brief", 2);
        chain.write(0, "brief", CrdtType.LOG, new Update.Expire(1_000, true));
        chain.pass(1_500);
        if (lifetime == 1) {
          chain.ask(Action.PAUSE);
        }
      }
      chain.pass(12_000);
      assertThat(chain.figures().getTrimmed()).isEqualTo(6);

      chain.ask(Action.RESUME);
      chain.pass(2_000);
      assertThat(chain.receiver.values("brief")).hasSize(10).doesNotHaveDuplicates();
      assertThat(chain.figures().getTrimmed()).isEqualTo(6);
    }
  }

  @Test
  void logThatExpiresWhileTheHubIsDown_isCounted() {
    try (Chain chain = new Chain(1, 0)) {
      chain.add(Chain.spec());
      chain.ask(Action.PAUSE);
      chain.append(0, "brief", 3);
      chain.write(0, "brief", CrdtType.LOG, new Update.Expire(60_000, true));
      chain.crash(0);
      chain.cluster.jumpClock(0, Duration.ofHours(3));
      chain.start(0);
      chain.pass(1_000);
      chain.await("the entries are counted", () -> chain.figures().getTrimmed() == 3);
    }
  }

  @Test
  void logThatArrivesAfterItsExpiry_isDelivered() {
    try (Chain chain = new Chain(2, 1)) {
      chain.add(Chain.spec());
      chain.append(2, "brief", 3);
      chain.cluster.network().isolate(chain.cluster.node(2));
      chain.append(2, "late", 3);
      chain.write(2, "late", CrdtType.LOG, new Update.Expire(3_000, true));
      chain.pass(20_000);
      chain.cluster.network().heal();
      chain.awaitEntries("late");
      chain.await(
          "the expired log is dropped", () -> chain.cluster.node(0).copies(Chain.FUNCTION) == 1);
      chain.assertNoRepeats();
    }
  }

  @Test
  void consumeWithAPrimaryThatDoesNotDeliver_getsAWarning() {
    try (Chain chain = new Chain(
        1,
        2,
        0,
        Map.of(
            "miso.functions.primaries", List.of("pos=node-1"), "miso.triggers.deliver", false))) {
      assertThat(chain.ask(Action.ADD, Chain.spec().setConsume(true)).getWarningsList())
          .singleElement()
          .asString()
          .contains("no node can consume", "node-1");
    }
  }

  @Test
  void shopThatCrashesEachDay_hasNothingRepeatedOrCountedAsTrimmed() {
    try (Chain chain = new Chain(2, 1)) {
      chain.add(Chain.spec().setConsume(true));
      for (int day = 1; day <= 14; day++) {
        chain.append(2, "sales", 2);
        chain.awaitEntries("sales");
        chain.crash(2);
        chain.start(2);
        if (day % 6 == 0) {
          restart(chain, chain.deliverer(), Map.of());
        }
      }
      chain.await("the shop's log is empty", () -> chain.length(2, "sales") == 0);
      chain.assertNoRepeats();
      assertThat(chain.figures().getTrimmed()).isZero();
    }
  }

  private static Map<String, ?> configured(String url) {
    return configured("url", url);
  }

  private static Map<String, ?> configured(String option, String value) {
    Map<String, String> options = new HashMap<>(
        Map.of("function", Chain.FUNCTION, "objects", "*", "url", "http://127.0.0.1/"));
    options.put(option, value);
    return Map.of("miso.triggers.secret", Chain.SECRET, "miso.triggers.definitions.sales", options);
  }

  private static void restart(Chain chain, int hub, Map<String, ?> settings) {
    chain.stop(hub);
    chain.cluster.restart(hub, chain.hubWith(settings));
    chain.down.clear();
    chain.pass(3_000);
  }
}
