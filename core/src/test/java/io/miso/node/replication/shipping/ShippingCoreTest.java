package io.miso.node.replication.shipping;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CounterEntry;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.FunctionTraffic;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.StateTraffic;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.grpc.replication.v1.SummaryAnswer;
import io.miso.node.ExpectedLog;
import io.miso.node.TestNodes;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.SummaryCodec;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.function.KnownRows;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.HeldCopies;
import io.miso.node.replication.exchange.ReceivedStates;
import io.miso.node.replication.outbox.Deltas;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.position.Feeds;
import io.miso.node.replication.position.LogMark;
import io.miso.node.replication.position.Positions;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShippingCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey LARGE = new CrdtKey(OBJECT, "large", CrdtType.GSET);
  private static final CrdtKey SMALL = new CrdtKey(OBJECT, "small", CrdtType.PNCOUNTER);
  private static final ReplicaId REPLICA = new ReplicaId(9, 9, 1);
  private static final PeerIdentity NARROW =
      new PeerIdentity(TestNodes.id(3), 1, "narrow", TestNodes.peer(3).address(), 64 * 1024, false);

  private final HeldCopies copies = new HeldCopies();
  private final Feeds feeds = new Feeds(
      TestNodes.settings("replication { window = 2 }").replication(),
      NARROW,
      copies,
      new Positions(Durability.NONE, 1),
      1_000,
      new NoEffects());
  private final Outbox outbox = feeds.outbox();
  private final List<RestoreAnswer> answers = new ArrayList<>();
  private final PeerTraffic traffic = new PeerTraffic(100, new PeerTraffic.PeerEvents());
  private final Shipping shipping = new Shipping(NARROW, feeds, copies, traffic);

  private static final class NoEffects implements Feeds.Effects {
    @Override
    public void mark(String function, Feeds.Freshness freshness, Consumer<LogMark> marked) {}

    @Override
    public boolean hasExpired(Crdt<?> state) {
      return false;
    }
  }

  @Test
  void fullState_isTheOneHeldWhenItsTurnComes() {
    outbox.addFull(SMALL);
    copies.put(SMALL, counted(1), true);
    copies.put(SMALL, counted(2), true);

    Batch batch = shipping.next(0).orElseThrow().getBatch();

    assertThat(Batches.updates(batch).get(0)).isEqualTo(Batches.update(SMALL, counted(2), true));
    assertThat(shipping.next(0)).isEmpty();
  }

  @Test
  void batch_hasTheStatesOfEachFunctionInOneMessage_andNamesADefaultObjectByItsFunction() {
    List<CrdtKey> keys = addOfSeveralObjects();

    Batch batch = shipping.next(0).orElseThrow().getBatch();

    assertThat(batch.getEncodedList()).extracting(EncodedStates::getCount).containsExactly(5, 1);
    assertThat(batch.getEncoded(0).getRecords().toString(ISO_8859_1))
        .doesNotContain(OBJECT.objectId());
    assertThat(Batches.updates(batch).stream().map(Batches::key)).isEqualTo(keys);
  }

  private List<CrdtKey> addOfSeveralObjects() {
    ObjectKey cart = new ObjectKey("f", "cart");
    List<CrdtKey> keys = new ArrayList<>();
    for (ObjectKey object : List.of(OBJECT, OBJECT, cart, cart, OBJECT, ObjectKey.defaultOf("g"))) {
      CrdtKey key = new CrdtKey(object, Character.toString('a' + keys.size()), CrdtType.PNCOUNTER);
      copies.put(key, counted(1), true);
      outbox.addFull(key);
      keys.add(key);
    }
    return keys;
  }

  @Test
  void entryLargerThanThePeerAccepts_holdsUpNothingElse_andIsNotCountedAsSent() throws Exception {
    traffic.ownRow(KnownRows.row(TestNodes.id(1), 1, "f", true));
    outbox.log().append(Deltas.entry(LARGE, Deltas.of(large())));
    outbox.log().append(Deltas.entry(SMALL, Deltas.of(counted(1))));

    ExpectedLog.of(
        () -> assertThat(received()).extracting(Incoming::key).containsExactly(SMALL),
        "cannot send a replication batch");
    assertThat(shipping.next(0)).isEmpty();

    PeerStatus.Builder status = PeerStatus.newBuilder();
    traffic.into(status, outbox.undelivered(), 0);
    assertThat(status.getBatchesSent()).isEqualTo(1);
    assertThat(status.getBatchesUnsent()).isEqualTo(1);
    assertThat(status.getTrafficList())
        .extracting(FunctionTraffic::getStatesSent)
        .containsExactly(1L);
  }

  @ParameterizedTest
  @ValueSource(ints = {2 << 20, 5 << 20})
  void valueLargerThanABatch_travelsAsADelta_evenIfNoEntryMayBeSoLarge(int bytes) {
    PeerIdentity wide = new PeerIdentity(NARROW.id(), 1, "wide", NARROW.address(), 16 << 20, false);
    Crdt<?> delta = GSet.empty().add(REPLICA, Value.of("x".repeat(bytes))).delta();
    shipping.attached(wide);
    outbox.log().append(Deltas.entry(LARGE, Deltas.of(delta)));

    assertThat(received()).containsExactly(new Incoming(LARGE, delta, false));
  }

  private List<Incoming> received() {
    try {
      return ReceivedStates.decode(Frames.states(shipping.next(0).orElseThrow()), 16 << 20)
          .parts()
          .stream()
          .flatMap(List::stream)
          .toList();
    } catch (MalformedStateException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void bytesOfEachKind_areThoseOfTheUpdatesThatWent() throws Exception {
    traffic.ownRow(KnownRows.row(TestNodes.id(1), 1, "f", true));
    GSet set = elements(1_000);
    copies.put(SMALL, counted(7), true);
    copies.put(LARGE, set, true);
    outbox.log().append(Deltas.entry(SMALL, Deltas.of(counted(1), 0)));
    EncodedStates delta = shipping.next(0).orElseThrow().getBatch().getEncoded(0);
    shipping.acknowledged(Frames.acknowledgement(1, true).getBatchAcknowledgement(), 0);
    outbox.addFull(SMALL);
    EncodedStates full = onlyUpdate(0);
    outbox.resendOverdue(15_001);
    EncodedStates again = onlyUpdate(15_001);
    outbox.addFull(LARGE);
    assertThat(shipping.next(15_001).orElseThrow().hasSummaryRequest()).isTrue();
    shipping.answered(
        SummaryAnswer.newBuilder()
            .setAddress(Frames.address(OBJECT, LARGE.name()))
            .setType(LARGE.type().number())
            .setNumber(1)
            .setSummary(SummaryCodec.encode(elements(999).summary(16)))
            .build(),
        15_001);
    EncodedStates difference = onlyUpdate(15_001);

    PeerStatus.Builder status = PeerStatus.newBuilder();
    traffic.into(status, outbox.undelivered(), 0);
    assertThat(status.getSent())
        .isEqualTo(StateTraffic.newBuilder()
            .setDeltas(1)
            .setDeltaBytes(delta.getSerializedSize())
            .setFullStates(1)
            .setFullStateBytes(full.getSerializedSize())
            .setDifferences(1)
            .setDifferenceBytes(difference.getSerializedSize())
            .setAgain(1)
            .setAgainBytes(again.getSerializedSize())
            .build());
    assertThat(status.getTraffic(0).getSent()).isEqualTo(status.getSent());
    assertThat(status.getBatchesSent()).isEqualTo(4);
    assertThat(status.getBatchesSentAgain()).isEqualTo(1);
    assertThat(status.getQuestionsAsked()).isEqualTo(1);
  }

  @Test
  void largeState_isWithThePeerBeforeTheAnswerSaysSo() throws Exception {
    copies.put(LARGE, elements(1_000), true);
    ask();
    assertThat(answers).isEmpty();

    peerConfirmsLargeState();

    assertThat(answers).extracting(RestoreAnswer::getComplete).containsExactly(true);
  }

  /** It is to hear of deletions alone. */
  @Test
  void whatLivesAgain_sinceThePeerWasAskedWhatItHas_isNotForAPeerThatDoesNotWantIt()
      throws Exception {
    feeds.peerRow(KnownRows.row(NARROW.id(), 1, "f", false), 0);
    PNCounter left = PNCounter.of(
        LongStream.rangeClosed(1, 100)
            .mapToObj(birth -> new CounterEntry(new ReplicaId(9, 9, birth), 1, 1))
            .toList(),
        List.of());
    copies.put(SMALL, left, true);
    outbox.addFull(SMALL);
    assertThat(shipping.next(0).orElseThrow().hasSummaryRequest()).isTrue();

    copies.put(SMALL, left.add(REPLICA, 1).state(), true);
    shipping.answered(
        SummaryAnswer.newBuilder()
            .setAddress(Frames.address(OBJECT, SMALL.name()))
            .setType(SMALL.type().number())
            .setNumber(1)
            .setSummary(SummaryCodec.encode(PNCounter.empty().summary(16)))
            .build(),
        0);

    assertThat(shipping.next(0)).isEmpty();
  }

  @Test
  void answerWhoseLargeStateIsNoLongerSent_isNotComplete() {
    copies.put(LARGE, elements(1_000), true);
    ask();

    outbox.dropFunctions("f"::equals);

    assertThat(answers).extracting(RestoreAnswer::getComplete).containsExactly(false);
  }

  @Test
  void refusalOfABatchFromBeforeTheRequest_doesNotEndTheAnswer() throws Exception {
    copies.put(LARGE, elements(1_000), true);
    outbox.log().append(Deltas.entry(LARGE, Deltas.of(elements(1))));
    long earlier = shipping.next(0).orElseThrow().getBatch().getSequence();
    ask();

    shipping.refused(
        BatchRefusal.newBuilder()
            .setSequence(earlier)
            .addLacking(KeyHash.of(LARGE))
            .build(),
        0);

    assertThat(answers).isEmpty();
    peerConfirmsLargeState();
    assertThat(answers).extracting(RestoreAnswer::getComplete).containsExactly(true);
  }

  private void peerConfirmsLargeState() throws Exception {
    assertThat(shipping.next(0).orElseThrow().hasSummaryRequest()).isTrue();
    shipping.answered(
        SummaryAnswer.newBuilder()
            .setAddress(Frames.address(OBJECT, LARGE.name()))
            .setType(LARGE.type().number())
            .setSame(true)
            .setNumber(1)
            .build(),
        0);
  }

  @Test
  void moreAnswersThanMayWait_goAtOnce_andAreNotComplete() {
    copies.put(LARGE, elements(1_000), true);
    for (int i = 0; i < 101; i++) {
      ask();
    }
    assertThat(answers).extracting(RestoreAnswer::getComplete).containsExactly(false);

    outbox.streamLost();
    answers.clear();
    ask();

    assertThat(answers).as("there is room again").isEmpty();
  }

  private void ask() {
    RestoreRequest request =
        RestoreRequest.newBuilder().setAddress(Frames.address(OBJECT, "")).build();
    shipping.answer(
        request,
        copies.asked(request.getAddress()),
        0,
        frame -> answers.add(frame.getRestoreAnswer()));
  }

  private EncodedStates onlyUpdate(long nowMs) {
    Batch batch = shipping.next(nowMs).orElseThrow().getBatch();
    assertThat(batch.getEncodedList()).extracting(EncodedStates::getCount).containsExactly(1);
    return batch.getEncoded(0);
  }

  private static GSet elements(int count) {
    GSet set = GSet.empty();
    for (int i = 0; i < count; i++) {
      set = set.add(REPLICA, Value.of(i)).state();
    }
    return set;
  }

  private static Crdt<?> large() {
    return GSet.empty().add(REPLICA, Value.of("x".repeat(70 * 1024))).state();
  }

  private static Crdt<?> counted(long amount) {
    return PNCounter.empty().add(REPLICA, amount).state();
  }
}
