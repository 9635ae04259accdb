package io.miso.node.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import com.google.protobuf.ByteString;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.FetchAnswer;
import io.miso.grpc.replication.v1.FetchRequest;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.Heartbeat;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import io.miso.grpc.replication.v1.PositionReport;
import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.TestNodes;
import io.miso.node.actor.CoreActor;
import io.miso.node.codec.StateCodec;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.KnownRows;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.CrdtUpdate;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.outbox.Deltas;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.RecordedStream;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.replication.sync.SyncAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerActorTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final ReplicaId ELSEWHERE = new ReplicaId(9, 9, 1);

  private final FunctionDirectory directory = KnownRows.directory(TestNodes.id(1), "f");
  private final TestScope node = new TestScope(KIT, directory);
  private final ActorRef<PeerCore.Command> peer = KIT.spawn(CoreActor.create(PeerCore.of(
      node.scope,
      new PeerTable(),
      TestNodes.peer(2),
      new PeersCore.Listeners(identity -> {}, nodes -> {}, identity -> {}))));
  private final List<String> ends = new CopyOnWriteArrayList<>();

  @Test
  void streamStartsWithThisNodesRow_andACopyThatThePeerLacksFollows() throws Exception {
    node.add(TestScope.COUNTER, 3);
    Stream stream = attach();
    settle();
    assertThat(stream.wire.sent.get(0).getFrameCase()).isEqualTo(FrameCase.FUNCTION_ROW);
    assertThat(stream.wire.frames(FrameCase.POSITION_REPORT)).hasSize(1);
    stream.row(1, "f", true);
    assertThat(stream.wire.frames(FrameCase.BATCH)).isEmpty();

    stream.lacksEverything(1);

    CrdtUpdate update = onlyUpdate(stream);
    assertThat(update.isFull()).isTrue();
    assertThat(StateCodec.decode(update.state())).isEqualTo(published(TestScope.COUNTER));
  }

  @Test
  void whatThePeerPassesOn_andThatItLives_isToldToFunctionDiscovery() throws Exception {
    FunctionTable table = FunctionTable.newBuilder()
        .addRows(KnownRows.row(TestNodes.id(3), 1, "f", true))
        .build();
    Stream stream = attach();

    stream.frame(PeerFrame.newBuilder().setFunctionTable(table).build());
    stream.frame(
        PeerFrame.newBuilder().setHeartbeat(Heartbeat.getDefaultInstance()).build());

    assertThat(node.heard).containsExactly(table);
    assertThat(node.alive).containsExactly(TestNodes.id(2));
  }

  @Test
  void rowOfThePeer_isItsOwn_whateverNodeItNames() throws Exception {
    attach().frame(KnownRows.frame(TestNodes.id(3), 1, "f", true));

    assertThat(node.heard.get(0).getRows(0).getNodeId())
        .isEqualTo(TestNodes.id(2).toBytes());
  }

  @Test
  void peerThatIsTakenForGone_isToldNothing() throws Exception {
    node.add(TestScope.COUNTER, 3);
    KnownRows.gone(directory, TestNodes.id(2));
    Stream stream = attach();

    stream.row(1, "f", true);
    stream.lacksEverything(1);

    assertThat(stream.wire.frames(FrameCase.BATCH)).isEmpty();
  }

  @Test
  void whatAPeerSendsThatIsTakenForGone_isNotJoined_norAcknowledged() throws Exception {
    KnownRows.gone(directory, TestNodes.id(2));
    Stream stream = attach();

    stream.frame(PeerFrame.newBuilder()
        .setBatch(Batch.newBuilder().setSequence(17).addAllEncoded(encoded(counted(5), false)))
        .build());
    settle();

    assertThat(node.scope.objects().table().get(TestScope.COUNTER)).isNull();
    assertThat(stream.wire.frames(FrameCase.BATCH_ACKNOWLEDGEMENT)).isEmpty();
  }

  @Test
  void peerThatDoesNotRunTheFunction_isToldNothingOfIt() throws Exception {
    node.add(TestScope.COUNTER, 3);
    Stream stream = attach();
    stream.row(1, "g", true);
    stream.row(2, "f", false);
    stream.lacksEverything(1);

    assertThat(stream.wire.frames(FrameCase.BATCH)).isEmpty();
  }

  @Test
  void peerThatBecomesInterestedAgain_getsAnotherScan() throws Exception {
    node.add(TestScope.COUNTER, 3);
    Stream stream = attach();
    stream.row(1, "f", true);
    stream.lacksEverything(1);
    stream.acknowledge();
    node.clock.addAndGet(100);
    stream.row(2, "f", true);
    stream.lacksEverything(1);
    assertThat(stream.wire.frames(FrameCase.BATCH)).hasSize(1);

    stream.row(3, "f", false);
    stream.row(4, "f", true);
    stream.lacksEverything(2);

    assertThat(stream.wire.frames(FrameCase.BATCH)).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"15, 1", "16, 301"})
  void invalidOrOversizedReport_endsTheStream(int idBytes, int ids) throws Exception {
    Stream stream = attach();
    stream.row(1, "f", true);
    ByteString id = TestNodes.id(3).toBytes().substring(0, idBytes);

    stream.frame(TestPeer.frameOf(
        PositionReport.newBuilder().setFunction("f").addAllAsks(Collections.nCopies(ids, id))));

    assertThat(ends).singleElement().asString().contains("sent a malformed state");
    assertThat(stream.wire.closed).isTrue();
    assertThat(stream.wire.frames(FrameCase.GOODBYE))
        .extracting(frame -> frame.getGoodbye().getReason())
        .containsExactly(Goodbye.Reason.MALFORMED);
  }

  @Test
  void whatWasNotAcknowledged_goesOutOnTheNextStream() throws Exception {
    Stream broken = attach();
    broken.row(1, "f", true);
    peer.tell(new PeerCore.Append(
        List.of(Deltas.entry(TestScope.COUNTER, Deltas.of(counted(5)))), 1, false));
    settle();
    assertThat(onlyUpdate(broken).isFull()).isFalse();
    broken.link.onClosed(null);

    Stream next = attach();
    next.row(1, "f", true);

    assertThat(StateCodec.decode(onlyUpdate(next).state())).isEqualTo(counted(5));
  }

  @Test
  void batch_isAcknowledgedOnceJoined() throws Exception {
    Stream stream = attach();
    stream.frame(PeerFrame.newBuilder()
        .setBatch(Batch.newBuilder().setSequence(17).addAllEncoded(encoded(counted(5), false)))
        .build());

    assertThat(published(TestScope.COUNTER)).isEqualTo(counted(5));
    settle();
    assertThat(stream.wire.frames(FrameCase.BATCH_ACKNOWLEDGEMENT))
        .extracting(frame -> frame.getBatchAcknowledgement().getSequence())
        .containsExactly(17L);
  }

  @Test
  void malformedState_endsTheStream_andJoinsNothing() throws Exception {
    Stream stream = attach();
    PeerFrame malformed = PeerFrame.newBuilder()
        .setBatch(Batch.newBuilder()
            .setSequence(1)
            .addAllEncoded(encoded(counted(5), false))
            .addEncoded(EncodedStates.newBuilder().setCount(1)))
        .build();
    stream.frame(malformed);

    settle();
    assertThat(ends).singleElement().asString().contains("sent a malformed state");
    assertThat(stream.wire.closed).isTrue();
    assertThat(stream.wire.frames(FrameCase.BATCH_ACKNOWLEDGEMENT)).isEmpty();
    assertThat(node.objects.table().get(TestScope.COUNTER)).isNull();
  }

  @Test
  void streamThatClosedBeforeItWasAttached_isNotTakenForOpen() throws Exception {
    Stream stream = new Stream();
    stream.link.onClosed(null);
    stream.handOver();

    assertThat(status().getReachability()).isEqualTo(PeerStatus.Reachability.UNREACHABLE);
  }

  @Test
  void silentPeer_isSuspected_thenItsStreamIsClosed() throws Exception {
    Stream stream = attach();
    settle();
    node.clock.addAndGet(8_000);
    assertThat(status().getReachability()).isEqualTo(PeerStatus.Reachability.SUSPECTED);
    stream.frame(PeerFrame.getDefaultInstance());
    assertThat(status().getReachability()).isEqualTo(PeerStatus.Reachability.REACHABLE);

    node.clock.addAndGet(10_001);
    KIT.passes(Duration.ofSeconds(1));
    settle();

    assertThat(stream.wire.closed).isTrue();
  }

  @Test
  void sync_isAcknowledgedOnceThePeerHasWhatWasJoinedFromOthersToo() throws Exception {
    Stream stream = attach();
    stream.row(1, "f", true);
    node.join(TestScope.COUNTER, 7);
    List<SyncAnswer> answers = sync();

    settle();
    assertThat(answers).isEmpty();
    assertThat(StateCodec.decode(onlyUpdate(stream).state()))
        .isEqualTo(published(TestScope.COUNTER));
    stream.acknowledge();

    assertThat(answers).extracting(SyncAnswer::acknowledged).containsExactly(true);
  }

  @Test
  void syncWithoutAStream_saysSo() throws Exception {
    List<SyncAnswer> answers = sync();
    settle();

    assertThat(answers).extracting(SyncAnswer::acknowledged).containsExactly(false);
  }

  @Test
  void syncWhoseStreamBreaks_orWhosePeerIsForgotten_saysSoAtOnce() throws Exception {
    Stream stream = attach();
    stream.row(1, "f", true);
    node.join(TestScope.COUNTER, 7);
    List<SyncAnswer> broken = sync();
    settle();
    assertThat(broken).isEmpty();

    stream.link.onClosed(null);
    settle();

    assertThat(broken).extracting(SyncAnswer::acknowledged).containsExactly(false);
    attach();
    List<SyncAnswer> forgotten = sync();
    settle(); // a stop overtakes messages; whoever asks watches the actor for that
    KIT.stop(peer);
    assertThat(forgotten).extracting(SyncAnswer::acknowledged).containsExactly(false);
  }

  @Test
  void stateLargerThanThePeerAccepts_isNeverTakenForAcknowledged() throws Exception {
    ActorRef<PeerCore.Command> narrow = KIT.spawn(CoreActor.create(PeerCore.of(
        node.scope,
        new PeerTable(),
        new PeerIdentity(
            TestNodes.id(3), 1, "narrow", TestNodes.peer(3).address(), 64 * 1024, false),
        new PeersCore.Listeners(identity -> {}, nodes -> {}, identity -> {}))));
    RecordedStream wire = new RecordedStream();
    StreamLink link = new StreamLink(true, PeerCore.receiver(narrow::tell));
    link.bind(wire);
    narrow.tell(new PeerCore.Attached(
        new PeerIdentity(
            TestNodes.id(3), 1, "narrow", TestNodes.peer(3).address(), 64 * 1024, false),
        link));
    link.handTo(PeerCore.receiver(narrow::tell));
    link.onFrame(KnownRows.frame(TestNodes.id(3), 1, "f", true))
        .toCompletableFuture()
        .get(20, TimeUnit.SECONDS);
    for (int i = 0; i < 1000; i++) {
      CrdtKey key = new CrdtKey(TestScope.OBJECT, i + "x".repeat(200), CrdtType.PNCOUNTER);
      narrow.tell(new PeerCore.Append(List.of(Deltas.entry(key, Deltas.of(counted(1)))), 1, false));
    }
    CompletableFuture<PeerStatus> status = new CompletableFuture<>();
    narrow.tell(new PeerCore.GetStatus(status));

    assertThat(status.get(20, TimeUnit.SECONDS).getUnacknowledged()).isEqualTo(1000);
    assertThat(wire.frames(FrameCase.BATCH))
        .isNotEmpty()
        .allMatch(frame -> frame.getSerializedSize() <= 64 * 1024);
  }

  @Test
  void partialCopy_isJoinedByWhoeverAsks_butDoesNotEndTheirRestore() throws Exception {
    node.join(TestScope.COUNTER, 7);
    Stream stream = attach();
    stream.frame(fetchOfObject(5));
    node.add(TestScope.COUNTER, 1);
    stream.frame(fetchOfObject(6));

    List<RestoreAnswer> answers = stream.wire.frames(FrameCase.RESTORE_ANSWER).stream()
        .map(PeerFrame::getRestoreAnswer)
        .toList();
    assertThat(answers).extracting(RestoreAnswer::getRequest).containsExactly(5L, 6L);
    assertThat(answers)
        .extracting(each -> Batches.updates(each.getStatesList()).size())
        .containsExactly(1, 1);
    assertThat(answers).extracting(RestoreAnswer::getComplete).containsExactly(false, true);
  }

  private static PeerFrame fetchOfObject(long number) {
    return PeerFrame.newBuilder()
        .setFetchRequest(FetchRequest.newBuilder()
            .setFirst(number)
            .addAddresses(Frames.address(TestScope.OBJECT, "")))
        .build();
  }

  @Test
  void answerOfAPeer_isJoinedBeforeTheRestoreHearsOfIt() throws Exception {
    Stream stream = attach();
    List<String> heard = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      peer.tell(new Ask(
          TestScope.OBJECT,
          "counter",
          full -> heard.add(full + " " + (node.objects.table().get(TestScope.COUNTER) != null))));
    }
    settle();
    List<Long> requests = stream.wire.frames(FrameCase.FETCH_REQUEST).stream()
        .filter(frame -> frame.getFetchRequest().getAddressesCount() > 0)
        .map(frame -> frame.getFetchRequest().getFirst())
        .toList();
    stream.frame(answer(requests.get(0), counted(2), true));
    stream.frame(PeerFrame.newBuilder()
        .setFetchAnswer(FetchAnswer.newBuilder()
            .setFirst(requests.get(1))
            .addAllStates(encoded(counted(3), true)))
        .build());
    settle();

    assertThat(heard).containsExactly("true true", "false true");
  }

  @Test
  void brokenStream_answersOpenRestores() throws Exception {
    Stream stream = attach();
    List<Boolean> heard = new ArrayList<>();
    peer.tell(new Ask(TestScope.OBJECT, "counter", heard::add));
    stream.link.onClosed(null);
    peer.tell(new Ask(TestScope.OBJECT, "counter", heard::add));
    settle();

    assertThat(heard).containsExactly(false, false);
  }

  private List<SyncAnswer> sync() {
    List<SyncAnswer> answers = new CopyOnWriteArrayList<>();
    peer.tell(
        new PeerCore.Sync(Covered.all(TestScope.OBJECT), answers::add, new CompletableFuture<>()));
    return answers;
  }

  private Stream attach() {
    Stream stream = new Stream();
    stream.handOver();
    return stream;
  }

  /** Everything told before is handled. */
  private void settle() throws Exception {
    status();
  }

  private PeerStatus status() throws Exception {
    CompletableFuture<PeerStatus> status = new CompletableFuture<>();
    peer.tell(new PeerCore.GetStatus(status));
    return status.get(20, TimeUnit.SECONDS);
  }

  private Crdt<?> published(CrdtKey key) {
    return java.util.Objects.requireNonNull(node.objects.table().get(key))
        .published()
        .state();
  }

  private static CrdtUpdate onlyUpdate(Stream stream) {
    List<PeerFrame> batches = stream.wire.frames(FrameCase.BATCH);
    assertThat(batches).hasSize(1);
    List<CrdtUpdate> updates = Batches.updates(batches.get(0).getBatch());
    assertThat(updates).hasSize(1);
    return updates.get(0);
  }

  private static Crdt<?> counted(long amount) {
    return PNCounter.empty().add(ELSEWHERE, amount).state();
  }

  private static List<EncodedStates> encoded(Crdt<?> state, boolean full) {
    return Batches.encoded(TestScope.COUNTER, state, full);
  }

  private static PeerFrame answer(long request, Crdt<?> state, boolean complete) {
    return Frames.restoreAnswer(RestoreAnswer.newBuilder()
        .setRequest(request)
        .addAllStates(encoded(state, true))
        .setComplete(complete)
        .build());
  }

  private final class Stream {
    final RecordedStream wire = new RecordedStream();
    final StreamLink link = new StreamLink(true, new Noting());

    Stream() {
      link.bind(wire);
    }

    /** In the order of PeersActor. */
    void handOver() {
      peer.tell(new PeerCore.Attached(TestNodes.peer(2), link));
      link.handTo(PeerCore.receiver(peer::tell));
    }

    void frame(PeerFrame frame) throws Exception {
      link.onFrame(frame).toCompletableFuture().get(20, TimeUnit.SECONDS);
      settle();
    }

    void row(long version, String function, boolean runs) throws Exception {
      frame(KnownRows.frame(TestNodes.id(2), version, function, runs));
    }

    /** The peer reports no position. Waits until the engine has taken the mark for the scan. */
    void lacksEverything(long token) throws Exception {
      frame(TestPeer.frameOf(
          PositionReport.newBuilder().setFunction("f").setVersion(token).setToken(token)));
      node.running.settle();
      settle();
    }

    void acknowledge() throws Exception {
      for (PeerFrame batch : wire.frames(FrameCase.BATCH)) {
        frame(Frames.acknowledgement(batch.getBatch().getSequence(), true));
      }
    }
  }

  /** Nobody was told of the stream before. */
  private final class Noting implements StreamLink.Receiver {
    @Override
    public void frame(StreamLink link, PeerFrame frame, Runnable handled) {
      throw new AssertionError(frame);
    }

    @Override
    public void closed(StreamLink link, @org.jspecify.annotations.Nullable Throwable cause) {
      ends.add(String.valueOf(cause));
    }
  }
}
