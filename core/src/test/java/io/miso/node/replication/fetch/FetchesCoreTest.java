package io.miso.node.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.FetchAnswer;
import io.miso.grpc.replication.v1.FetchRequest;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.TestNodes;
import io.miso.node.codec.DeletionsCodec;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.heap.Fullness;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.heap.HeapUse;
import io.miso.node.engine.table.Replication.FetchEnd;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionView;
import io.miso.node.function.KnownRows;
import io.miso.node.identity.NodeId;
import io.miso.node.identity.StartupPace;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.HeldCopies;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One node's fetches from two peers, frame by frame. */
final class FetchesCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final NodeSettings.Restore SETTINGS = TestNodes.settings("").restore();

  private final FunctionDirectory directory =
      KnownRows.runningToo(TestNodes.id(1), "f", TestNodes.id(2), TestNodes.id(3));
  private final FunctionView view = directory.view();
  private final HeldCopies copies = new HeldCopies();
  private final HeapRoom heap = new HeapRoom();
  private final CompletableFuture<Void> firstRound = new CompletableFuture<>();
  private final Map<NodeId, FetchTarget> targets = new HashMap<>();
  private final List<String> ended = new ArrayList<>();
  private final List<Deletions> found = new ArrayList<>();
  private final Set<String> waitForNear = new HashSet<>();
  private long nowMs;
  private long timerMs;
  private @Nullable Runnable timer;
  private Fetches fetches = fetchesAfter(StartupPace.NORMAL);

  private Fetches fetchesAfter(StartupPace pace) {
    return new Fetches(
        new Fetches.Scope(
            SETTINGS,
            waitForNear,
            Set.of(),
            () -> nowMs,
            directory,
            function -> firstRound,
            pace,
            targets::get,
            heap,
            new PeerEvents()),
        (delay, action) -> {
          timerMs = nowMs + delay.toMillis();
          timer = action;
        });
  }

  private final class Remote implements PeerFetches.Link {
    private final List<PeerFrame> sent = new ArrayList<>();
    private final List<RestoreRequest> later = new ArrayList<>();
    private final PeerFetches peer;

    private Remote(PeerIdentity identity) {
      peer = new PeerFetches(SETTINGS, identity, view.ownRow(), copies, this);
      targets.put(identity.id(), peer.target());
      directory.topology().setPeer(identity.id(), true);
      peer.attached(identity, nowMs);
    }

    /** Answers the first probe at once, and confirms the catch-up. */
    private Remote caughtUp() throws MalformedStateException {
      peer.take(
          PeerFrame.newBuilder().setCaughtUp(sent.get(0).getCatchUpRequest()).build(), nowMs);
      answer(FetchAnswer.newBuilder());
      sent.clear();
      return this;
    }

    private FetchRequest last() {
      return sent.get(sent.size() - 1).getFetchRequest();
    }

    private void answer(FetchAnswer.Builder answer) throws MalformedStateException {
      peer.take(
          PeerFrame.newBuilder()
              .setFetchAnswer(answer.setFirst(last().getFirst()))
              .build(),
          nowMs);
    }

    private void answerDeletions(Deletions deletions) throws MalformedStateException {
      answer(FetchAnswer.newBuilder().addDeferred(0));
      peer.take(
          Frames.restoreAnswer(RestoreAnswer.newBuilder()
              .setRequest(last().getFirst())
              .setDeletions(DeletionsCodec.encode(deletions))
              .build()),
          nowMs);
    }

    private void complete(long request) throws MalformedStateException {
      peer.take(
          Frames.restoreAnswer(
              RestoreAnswer.newBuilder().setRequest(request).setComplete(true).build()),
          nowMs);
    }

    @Override
    public void send(PeerFrame frame) {
      sent.add(frame);
    }

    @Override
    public boolean isReachable(long atMs) {
      return true;
    }

    @Override
    public void wake() {
      peer.flush(nowMs);
    }

    @Override
    public void answerLater(RestoreRequest request, long atMs) {
      later.add(request);
    }

    @Override
    public void afterCommit(Runnable action) {
      action.run();
    }

    @Override
    public boolean replicates(String function) {
      return true;
    }

    @Override
    public BooleanSupplier progress(String function) {
      return () -> true;
    }
  }

  @Test
  void nobodyIsAsked_beforeTheFirstRoundIsOver() throws Exception {
    Remote two = remote(2).caughtUp();
    assertThat(fetches.needsNoPeer("unheld", RestoreMode.NEAR)).isFalse();
    fetches.fetch(OBJECT, "a", RestoreMode.NEAR, end("a"));
    assertThat(two.sent).isEmpty();

    firstRound.complete(null);

    assertThat(two.last().getAddresses(0).getName()).isEqualTo("a");
    assertThat(fetches.needsNoPeer("unheld", RestoreMode.NEAR)).isTrue();
  }

  @Test
  void fetchOfDeletions_awaitsEveryPeer_evenASlowOne() throws Exception {
    Remote two = remote(2).caughtUp();
    Remote three = remote(3).caughtUp();
    fetch("value");
    assertThat(two.last().getDeletionsMap()).isEmpty();
    two.answer(FetchAnswer.newBuilder().addComplete(0));
    three.answer(FetchAnswer.newBuilder());

    fetches.fetchDeletions(OBJECT, "deleted", found::add);
    assertThat(three.last().getDeletionsMap()).containsOnlyKeys(0);
    two.answerDeletions(new Deletions(Set.of(), Set.of(2L), true));
    pass(3_000);
    assertThat(ended).containsExactly("value");
    assertThat(found).isEmpty();

    three.answerDeletions(new Deletions(Set.of(), Set.of(3L), true));
    assertThat(found).containsExactly(new Deletions(Set.of(), Set.of(2L, 3L), true));

    fetches.fetchDeletions(OBJECT, "behind a relay", found::add);
    two.answerDeletions(Deletions.NONE);
    three.answerDeletions(Deletions.UNKNOWN);
    assertThat(found).endsWith(Deletions.UNKNOWN);
  }

  @Test
  void fetchOfDeletions_isIncomplete_ifAnOlderPeerSendsOnlyTheValue() throws Exception {
    Remote two = remote(2).caughtUp();
    Remote three = remote(3).caughtUp();
    fetches.fetchDeletions(OBJECT, "deleted", found::add);

    two.answerDeletions(Deletions.NONE);
    three.answer(FetchAnswer.newBuilder().addComplete(0));

    assertThat(found).containsExactly(Deletions.UNKNOWN);
  }

  @Test
  void fetchOfDeletions_isIncomplete_ifOnePeerStaysSilent() throws Exception {
    Remote two = remote(2).caughtUp();
    remote(3).caughtUp();
    fetches.fetchDeletions(OBJECT, "deleted", found::add);
    two.answerDeletions(Deletions.NONE);

    pass(11_000);

    assertThat(found).containsExactly(Deletions.UNKNOWN);
  }

  @Test
  void fetch_endsOnce_withTheFirstCompleteAnswerOrTheLast() throws Exception {
    Remote two = remote(2).caughtUp();
    Remote three = remote(3).caughtUp();
    fetch("found");
    two.answer(FetchAnswer.newBuilder().addComplete(0));
    assertThat(ended).containsExactly("found");
    three.answer(FetchAnswer.newBuilder().addComplete(0));

    fetch("absent");
    two.answer(FetchAnswer.newBuilder());
    assertThat(ended).containsExactly("found");
    three.answer(FetchAnswer.newBuilder());
    pass(1_000);

    assertThat(ended).containsExactly("found", "absent");
  }

  @Test
  void namesThatArriveDuringARoundTrip_shareTheNextFrame() throws Exception {
    Remote two = remote(2).caughtUp();
    List.of("a", "b", "c").forEach(this::fetch);
    assertThat(two.sent).hasSize(1);

    two.answer(FetchAnswer.newBuilder());

    assertThat(two.last().getAddressesList())
        .extracting(each -> each.getName())
        .containsExactly("b", "c");
  }

  @Test
  void peerThatMissesTheDeadline_isNotAsked_untilItAnswers() throws Exception {
    Remote two = remote(2).caughtUp();
    fetch("a");
    pass(64);
    assertThat(ended).isEmpty();
    pass(1);
    assertThat(ended).containsExactly("a unanswered");
    assertThat(fetches.needsNoPeer("f", RestoreMode.NEAR)).isTrue();
    assertThat(fetches.needsNoPeer("f", RestoreMode.ALWAYS)).isFalse();

    two.answer(FetchAnswer.newBuilder().addComplete(0));

    assertThat(ended).hasSize(1);
    assertThat(fetches.needsNoPeer("f", RestoreMode.NEAR)).isFalse();
  }

  @Test
  void deferredAnswer_isAwaitedUntilTheTimeout() throws Exception {
    Remote two = remote(2).caughtUp();
    fetch("saved in time");
    long request = two.last().getFirst();
    two.answer(FetchAnswer.newBuilder().addDeferred(0));
    fetch("too late");
    two.answer(FetchAnswer.newBuilder().addDeferred(0));

    pass(499);
    two.complete(request);
    assertThat(ended).containsExactly("saved in time");
    pass(1);

    assertThat(ended).containsExactly("saved in time", "too late unanswered");
    assertThat(two.peer.target().isNearAndResponsive()).isTrue();
  }

  @Test
  void catchUp_endsWithARefusal_andAnEarlierConfirmationDoesNotRenewIt() throws Exception {
    firstRound.complete(null);
    Remote two = remote(2);
    PeerFrame stale =
        PeerFrame.newBuilder().setCaughtUp(two.sent.get(0).getCatchUpRequest()).build();
    assertThat(fetches.needsNoPeer("f", RestoreMode.NEVER)).isFalse();
    two.caughtUp();
    assertThat(fetches.needsNoPeer("f", RestoreMode.NEVER)).isTrue();

    two.peer.fellBehind(Fullness.ALL);
    two.peer.tick(nowMs, Fullness.NONE);
    two.peer.take(stale, nowMs);

    assertThat(fetches.needsNoPeer("f", RestoreMode.NEVER)).isFalse();
  }

  @Test
  void lostStream_endsOpenFetches_andALateAnswerIsIgnored() throws Exception {
    Remote two = remote(2).caughtUp();
    fetch("a");

    two.peer.streamLost();
    two.answer(FetchAnswer.newBuilder().addComplete(0));

    assertThat(ended).containsExactly("a unanswered");
    assertThat(fetches.needsNoPeer("f", RestoreMode.ALWAYS)).isTrue();
  }

  @Test
  void nodeThatIsLoading_awaitsASlowAnswer_forNineSeconds() throws Exception {
    pass(3_600_000);
    Remote two = remote(2);
    fetch("slow");
    pass(8_900);
    two.peer.tick(nowMs, Fullness.NONE);
    two.sent.removeIf(PeerFrame::hasCatchUpRequest);
    assertThat(ended).isEmpty();
    two.answer(FetchAnswer.newBuilder().addComplete(0));
    assertThat(ended).containsExactly("slow");

    fetch("too slow");
    pass(9_000);

    assertThat(ended).containsExactly("slow", "too slow unanswered");
  }

  @ParameterizedTest(name = "a start of {0} s, {1} s ago: {2} ms")
  @CsvSource({"5, 0, 18000", "30, 0, 25000", "30, 300, 9000"})
  void nodeThatHasJustStartedSlowly_awaitsAnAnswerForLonger(
      long startS, long uptimeS, long waitMs) {
    fetches = fetchesAfter(new StartupPace(Duration.ofSeconds(startS)));
    pass(uptimeS * 1_000);
    remote(2);

    fetch("slow");
    pass(waitMs - 100);
    assertThat(ended).isEmpty();
    pass(100);

    assertThat(ended).containsExactly("slow unanswered");
  }

  @ParameterizedTest
  @CsvSource({"2000, 7000", "8000, 4000"})
  void waitForDiscovery_shortensTheWaitForTheAnswer_toAtLeastFourSeconds(
      long discoveryMs, long answerMs) {
    remote(2);
    fetches.fetch(OBJECT, "a", RestoreMode.NEAR, end("a"));
    pass(discoveryMs);
    firstRound.complete(null);

    pass(answerMs - 1);
    assertThat(ended).isEmpty();
    pass(1);

    assertThat(ended).containsExactly("a unanswered");
  }

  @Test
  void nodeThatIsLoading_stopsWaiting_onceThePeerIsSuspected() {
    Remote two = remote(2);
    fetch("a");
    pass(7_000);

    two.peer.target().suspected = true;
    pass(100);

    assertThat(ended).containsExactly("a unanswered");
  }

  @Test
  void nodeThatIsLoading_doesNotAwaitAPeerThatItHasNotAsked() {
    Remote two = remote(2);
    fetch("a");
    remote(3);

    two.peer.target().suspected = true;
    pass(500);

    assertThat(ended).containsExactly("a unanswered");
  }

  @Test
  void nodeThatIsLoading_awaitsAnAnswer_withAFullHeapToo() {
    remote(2);
    heap.see(new HeapUse(90, 90, 100, 1), true);
    fetch("a");

    pass(8_900);

    assertThat(ended).isEmpty();
  }

  @Test
  void nodeThatHasLoaded_awaitsARestartedPeerOnlyUntilTheTimeout() throws Exception {
    firstRound.complete(null);
    remote(3).caughtUp();
    fetches.noteConfirmations(remote(2).caughtUp().peer.target());
    remote(3);
    fetch("a");

    pass(500);

    assertThat(ended).containsExactly("a unanswered");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "during discovery",
        "by one of two",
        "while the other is away",
        "before the function stopped"
      })
  void confirmation_doesNotEndTheLoading(String when) throws Exception {
    if (!when.equals("during discovery")) {
      firstRound.complete(null);
    }
    Remote three = remote(3);
    if (when.equals("while the other is away")) {
      three.peer.streamLost();
    } else if (!when.equals("by one of two")) {
      three.caughtUp();
    }
    fetches.noteConfirmations(remote(2).caughtUp().peer.target());
    if (when.equals("before the function stopped")) {
      fetches.ownRow(FunctionRow.getDefaultInstance());
    }
    remote(3);
    fetch("a");

    pass(8_900);

    assertThat(ended).isEmpty();
  }

  @Test
  void fetchOfALogin_endsWithAVeryLateAnswer_beforeTheCatchUp() throws Exception {
    waitForNear.add("f");
    Remote two = remote(2);
    fetch("login");
    long question = two.last().getFirst();
    pass(20_000);
    two.peer.tick(nowMs, Fullness.NONE);
    assertThat(ended).isEmpty();

    two.peer.take(
        PeerFrame.newBuilder()
            .setFetchAnswer(FetchAnswer.newBuilder().setFirst(question))
            .build(),
        nowMs);

    assertThat(ended).containsExactly("login");
  }

  @Test
  void fetchOfALogin_endsWithTheRemainingPeersAnswer_beforeTheCatchUp() throws Exception {
    waitForNear.add("f");
    Remote two = remote(2);
    Remote three = remote(3);
    fetch("login");
    three.peer.streamLost();
    pass(2_000);
    assertThat(ended).isEmpty();

    two.answer(FetchAnswer.newBuilder());

    assertThat(ended).containsExactly("login");
  }

  @Test
  void deferredQuestions_areLimited_andTheOldestAreForgotten() throws Exception {
    Remote two = remote(2).caughtUp();
    fetch("");
    long wholeObject = two.last().getFirst();
    for (int i = 0; i < PeerFetches.MAX_OPEN + 10; i++) {
      two.answer(FetchAnswer.newBuilder().addDeferred(0));
      fetch("n" + i);
    }
    assertThat(two.sent).filteredOn(PeerFrame::hasFetchRequest).hasSize(PeerFetches.MAX_OPEN);
    two.complete(wholeObject + 2);
    assertThat(ended).containsExactly("n1");

    pass(1_000);
    two.peer.tick(nowMs, Fullness.NONE);
    two.peer.tick(nowMs + 500, Fullness.NONE);

    assertThat(isAsked(two, "any")).as("the whole object is never forgotten").isTrue();
    two.complete(wholeObject);
    assertThat(isAsked(two, "n0")).isFalse();
    assertThat(isAsked(two, "n" + (PeerFetches.MAX_OPEN - 1))).isTrue();
  }

  @Test
  void request_isAnsweredAtOnce_exceptForWholeObjects_andIsLimited() throws Exception {
    Remote two = remote(2).caughtUp();
    copies.put(
        new CrdtKey(OBJECT, "held", CrdtType.PNCOUNTER),
        PNCounter.empty().add(new ReplicaId(9, 9, 1), 1).state(),
        true);
    FetchRequest.Builder request = FetchRequest.newBuilder().setFirst(7);
    List.of("absent", "held", "")
        .forEach(name -> request.addAddresses(Frames.address(OBJECT, name)));

    two.peer.take(PeerFrame.newBuilder().setFetchRequest(request).build(), nowMs);

    FetchAnswer answer = two.sent.get(0).getFetchAnswer();
    assertThat(Batches.updates(answer.getStatesList()))
        .extracting(each -> each.address().getName())
        .containsExactly("held");
    assertThat(answer.getCompleteList()).containsExactly(1);
    assertThat(answer.getDeferredList()).containsExactly(2);
    assertThat(two.later).extracting(RestoreRequest::getRequest).containsExactly(9L);
    request.addAllAddresses(Collections.nCopies(FetchResponder.MAX_NAMES, request.getAddresses(0)));
    assertThatThrownBy(
            () -> two.peer.take(PeerFrame.newBuilder().setFetchRequest(request).build(), nowMs))
        .isInstanceOf(MalformedStateException.class);
  }

  @Test
  void verySlowPeer_isFar_unlessOneRoundTripPerWindowIsQuick() {
    Distance distance = new Distance(Duration.ofMillis(5));
    for (int i = 0; i < 8; i++) {
      assertThat(distance.isNear()).isTrue();
      distance.add(50, 0);
    }
    assertThat(distance.isNear()).isFalse();

    distance.add(4, 1_000);
    assertThat(distance.isProbeDue(1_000 + Distance.IDLE_PROBE_MS - 1)).isFalse();
    for (int i = 0; i < 1_000; i++) {
      distance.add(50, Distance.WINDOW_MS);
    }
    assertThat(distance.isNear()).isTrue();

    distance.add(50, 1_000 + Distance.WINDOW_MS);
    assertThat(distance.isNear()).isFalse();
  }

  @Test
  void slowRoundTrips_showDistanceIfSteady_andLoadIfTheyVary() {
    assertThat(measured(i -> 10 + i % 3).isNear()).as("10 ms away").isFalse();
    assertThat(measured(i -> 50 + 7 * i % 90).isNear())
        .as("50 ms away and busy")
        .isFalse();
    assertThat(measured(i -> 12 + 7 * i % 30).isNear()).as("a busy neighbour").isTrue();
    assertThat(measured(i -> i == 0 ? 1 : 10).isNear())
        .as("a neighbour under constant load")
        .isTrue();
    assertThat(measured(i -> 12 + 7 * i % 30).isUndecided(200_000))
        .as("probes without a pause")
        .isFalse();
  }

  /** Measures one round trip per second for 200 s. */
  private static Distance measured(IntUnaryOperator roundTripMs) {
    Distance distance = new Distance(Duration.ofMillis(5));
    for (int i = 0; i < 200; i++) {
      distance.add(roundTripMs.applyAsInt(i), 1_000L * i);
    }
    return distance;
  }

  private static boolean isAsked(Remote remote, String name) {
    return remote.peer.isAsked(new CrdtKey(OBJECT, name, CrdtType.PNCOUNTER));
  }

  private Remote remote(long number) {
    return new Remote(TestNodes.peer(number));
  }

  private void fetch(String name) {
    firstRound.complete(null);
    fetches.fetch(OBJECT, name, RestoreMode.NEAR, end(name));
  }

  private FetchEnd end(String name) {
    return new FetchEnd() {
      @Override
      public void run() {
        ended.add(name);
      }

      @Override
      public void unanswered() {
        ended.add(name + " unanswered");
      }
    };
  }

  private void pass(long ms) {
    long untilMs = nowMs + ms;
    while (timer != null && timerMs <= untilMs) {
      Runnable due = timer;
      timer = null;
      nowMs = timerMs;
      due.run();
    }
    nowMs = untilMs;
  }
}
