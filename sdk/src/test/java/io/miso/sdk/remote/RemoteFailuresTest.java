package io.miso.sdk.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Status;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.sdk.ConnectionSettings;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.SessionSettings;
import io.miso.sdk.WhileAway;
import io.miso.sdk.binding.proxy.BoundMiso;
import io.miso.sdk.remote.session.StrictNode;
import io.miso.sdk.remote.session.StrictServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a caller is told when the way to the daemon, or the daemon, fails; over real connections. */
@Timeout(60)
final class RemoteFailuresTest {

  private static final String OBJECT =
      "2220e3c51f099b5308c70ed91977af4887c71fe1f8f6c3fedafe7c9f623f301f";

  private StrictServer server;
  private Miso miso;
  private PNCounter counter;

  @BeforeEach
  void connect() throws IOException {
    server = StrictServer.open();
    miso = server.client().connect();
    counter = miso.statefulObject().getPNCounter("sum");
  }

  @AfterEach
  void close() throws Exception {
    miso.close();
    server.close();
  }

  @Test
  void operation_namesObjectCrdtAndType() {
    assertThat(counter.add(5)).isEqualTo(5);
    assertThat(counter.subtract(2)).isEqualTo(3);
    assertThat(counter.getValue()).isEqualTo(3);
    assertThat(valueOfTheNode()).isEqualTo(3);
  }

  @Test
  void verdictOfTheNode_isTheCallers() {
    MisoException refusal = catchThrowableOfType(
        MisoException.WrongType.class,
        () -> miso.statefulObject().getGCounter("sum").add(1));

    assertThat(refusal).hasMessage("no counter");
    assertThat(counter.getValue()).isZero();
  }

  @Test
  void streamThatBreaks_costsNothing_theChangeIsAppliedOnceAndAnswered() throws Exception {
    server.silence();
    CompletableFuture<Long> adding = counter.addAsync(1).toCompletableFuture();
    server.awaitFrames(2);
    server.breakStreams(Status.UNAVAILABLE);
    server.speak();

    assertThat(adding.join()).isEqualTo(1);
    assertThat(counter.getValue()).isEqualTo(1);
  }

  @Test
  void connectionThatIsCutAgainAndAgain_losesAndDoublesNothing() throws Exception {
    Relay relay = new Relay(server.port());
    try (Miso relayed = StrictServer.client(relay.port())
        .whileAway(WhileAway.buffer(10_000, Duration.ofSeconds(20)))
        .callTimeout(Duration.ofSeconds(30))
        .connect()) {
      PNCounter sum = relayed.statefulObject().getPNCounter("sum");
      List<CompletableFuture<Long>> adding = new ArrayList<>();
      for (int cut = 0; cut < 10; cut++) {
        for (int i = 0; i < 200; i++) {
          adding.add(sum.addAsync(1).toCompletableFuture());
        }
        adding.get(adding.size() - 150).join();
        relay.cut(false);
      }
      for (int i = 0; i < adding.size(); i++) {
        assertThat(adding.get(i).join()).isEqualTo(i + 1);
      }
    }
    relay.close();
    assertThat(valueOfTheNode()).isEqualTo(2_000);
  }

  @Test
  void nodeThatForgotTheSession_leavesAChangeUnconfirmed_andIsAskedReadsAgain() throws Exception {
    server.silence();
    CompletableFuture<Long> adding = counter.addAsync(1).toCompletableFuture();
    CompletableFuture<Long> reading = counter.getValueAsync().toCompletableFuture();
    server.awaitFrames(2);
    server.stop();
    server.change(StrictNode::restart);
    server.speak();
    server.start();

    Throwable failure = catchThrowable(adding::join);
    assertThat(failure).isInstanceOf(CompletionException.class);
    assertThat(failure).hasCauseInstanceOf(MisoException.Unconfirmed.class);
    assertThat(reading.join()).isEqualTo(1);
    assertThat(valueOfTheNode()).isEqualTo(1);
  }

  @Test
  void withoutResume_aBrokenStreamLeavesAChangeUnconfirmed() throws Exception {
    server.silence();
    try (Miso once = server.client().resume(false).connect()) {
      CompletableFuture<Long> adding =
          once.statefulObject().getPNCounter("sum").addAsync(1).toCompletableFuture();
      server.awaitFrames(3);
      server.breakStreams(Status.UNAVAILABLE);

      assertThat(catchThrowable(adding::join)).hasCauseInstanceOf(MisoException.Unconfirmed.class);
      server.speak();
    }
  }

  @Test
  void deadline_leavesAChangeUnconfirmedAndAReadUnavailable() {
    server.silence();
    try (Miso hasty = server.client().callTimeout(Duration.ofSeconds(1)).connect()) {
      PNCounter sum = hasty.statefulObject().getPNCounter("sum");

      assertThatExceptionOfType(MisoException.Unconfirmed.class)
          .isThrownBy(() -> sum.add(1))
          .withMessageContaining("deadline")
          .withMessageContaining("127.0.0.1:" + server.port());
      assertThatExceptionOfType(MisoException.Unavailable.class)
          .isThrownBy(sum::getValue)
          .withMessageContaining("deadline");
      server.speak();
    }
  }

  @Test
  void interruptedCaller_isToldThatTheChangeIsUnconfirmed() {
    server.silence();
    Thread.currentThread().interrupt();

    Throwable failure = catchThrowable(() -> counter.add(1));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure).isInstanceOf(MisoException.Unconfirmed.class);
    server.speak();
  }

  @Test
  void daemonAway_failsFastWithTheAddressAndWhatToCheck() throws Exception {
    server.stop();
    awaitUnavailable();

    for (int i = 0; i < 3; i++) {
      long start = System.nanoTime();
      assertThatExceptionOfType(MisoException.Unavailable.class)
          .isThrownBy(() -> counter.add(1))
          .withMessageContaining("127.0.0.1:" + server.port())
          .withMessageContaining("connection refused")
          .withMessageContaining("MISO_HOST_PORT");
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(10));
    }
  }

  @Test
  void daemonBack_isFoundAgain() throws Exception {
    server.stop();
    awaitUnavailable();
    server.start();

    long giveUp = System.nanoTime() + Duration.ofSeconds(20).toNanos();
    while (System.nanoTime() < giveUp) {
      try {
        assertThat(counter.add(1)).isEqualTo(1);
        return;
      } catch (MisoException.Unavailable e) {
        Thread.onSpinWait();
      }
    }
    throw new AssertionError("not connected again within 20 s");
  }

  @Test
  void bufferedOperations_waitForTheDaemonInOrder() throws Exception {
    // A client that was connected might not have noticed the stop yet, and would send instead.
    server.stop();
    try (Miso patient =
        server.client().whileAway(WhileAway.buffer(3, Duration.ofSeconds(30))).build()) {
      awaitUnavailable();
      PNCounter sum = patient.statefulObject().getPNCounter("sum");
      CompletableFuture<Long> first = sum.addAsync(1).toCompletableFuture();
      CompletableFuture<Long> second = sum.addAsync(2).toCompletableFuture();
      CompletableFuture<Long> third = sum.addAsync(4).toCompletableFuture();
      CompletableFuture<Long> tooMany = sum.addAsync(8).toCompletableFuture();
      assertThat(catchThrowable(tooMany::join)).hasCauseInstanceOf(MisoException.Unavailable.class);
      server.start();

      assertThat(List.of(first.join(), second.join(), third.join())).containsExactly(1L, 3L, 7L);
    }
  }

  @Test
  void nobodyThere_connectGivesUpAtItsTimeout() throws Exception {
    int port = server.port();
    server.stop();

    assertThatExceptionOfType(MisoException.Unavailable.class)
        .isThrownBy(() ->
            StrictServer.client(port).connectTimeout(Duration.ofSeconds(2)).connect())
        .withMessageContaining("127.0.0.1:" + port + " (connection refused; tried for 2000 ms)");
  }

  @Test
  void daemonThatStartsLater_isWaitedFor() throws Exception {
    server.stop();
    CompletableFuture<Miso> connecting =
        CompletableFuture.supplyAsync(() -> server.client().connect());
    awaitUnavailable();
    server.start();

    try (Miso connected = connecting.join()) {
      assertThat(connected.statefulObject().getPNCounter("sum").getValue()).isZero();
    }
  }

  @Test
  void silentAddress_hangsNeitherConnectNorCalls() throws Exception {
    // Accepted by the kernel, answered by nobody: like packets that are dropped.
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Duration patience = Duration.ofMillis(300);
      long start = System.nanoTime();

      assertThatExceptionOfType(MisoException.Unavailable.class)
          .isThrownBy(() -> StrictServer.client(silent.getLocalPort())
              .connectTimeout(patience)
              .connect());
      try (Miso unconnected = StrictServer.client(silent.getLocalPort())
          .connectTimeout(patience)
          .callTimeout(Duration.ofMinutes(1))
          .build()) {
        assertThatExceptionOfType(MisoException.Unavailable.class)
            .isThrownBy(() -> unconnected.statefulObject().getPNCounter("sum").add(1))
            .withMessageContaining("127.0.0.1:" + silent.getLocalPort());
      }

      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
    }
  }

  @Test
  void slowlyCreatedClient_waitsBeyondItsTimeouts_forItsFirstConnection() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (ServerSocket late = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      ConnectionSettings settings = impatient(late.getLocalPort());
      ClientSession session = slowlyCreated(settings);
      try (Relay relay = new Relay(server.port());
          Socket first = late.accept();
          Miso slow = new BoundMiso(new RemoteBinding(settings, session, Clock.systemUTC()))) {
        Future<?> connecting = threads.submit(session::awaitFirst);
        Future<Long> adding =
            threads.submit(() -> slow.statefulObject().getPNCounter("sum").add(1));
        assertThatExceptionOfType(TimeoutException.class)
            .isThrownBy(() -> adding.get(3, TimeUnit.SECONDS));

        relay.relay(first);

        connecting.get();
        assertThat(adding.get()).isOne();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void slowlyCreatedClient_givesUpAfterARefusal() throws Exception {
    int port = server.port();
    server.stop();
    ClientSession session = slowlyCreated(impatient(port));
    try {
      assertThatExceptionOfType(MisoException.Unavailable.class)
          .isThrownBy(session::awaitFirst)
          .withMessageMatching(".*connection refused; tried for \\d{3,4} ms.*");
    } finally {
      session.close();
    }
  }

  private static ConnectionSettings impatient(int port) {
    Duration connectTimeout = Duration.ofMillis(100);
    return new ConnectionSettings(
        "127.0.0.1",
        port,
        "sums",
        "",
        "sums-1",
        connectTimeout,
        Duration.ofSeconds(2),
        new SessionSettings(new WhileAway(10, connectTimeout, true), true, 10, 10));
  }

  private static ClientSession slowlyCreated(ConnectionSettings settings) {
    return new ClientSession(
        settings, System.nanoTime() - Duration.ofSeconds(20).toNanos());
  }

  @Test
  void closedMiso_isAMistakeOfTheProgram() throws InterruptedException {
    miso.close();

    assertThatExceptionOfType(IllegalStateException.class)
        .isThrownBy(() -> counter.add(1))
        .withMessageContaining("closed");
    assertThatExceptionOfType(IllegalStateException.class).isThrownBy(() -> counter.getValue());
    server.awaitFrames(2); // the Hello and the Farewell
    int sessions = server.node(StrictNode::sessions);
    assertThat(sessions).isZero();
  }

  @Test
  void closing_endsWhatHasNoAnswer() throws Exception {
    server.silence();
    CompletableFuture<Long> adding = counter.addAsync(1).toCompletableFuture();
    server.awaitFrames(2);
    miso.close();

    assertThat(catchThrowable(adding::join)).hasCauseInstanceOf(MisoException.Unconfirmed.class);
  }

  @Test
  void dependentThatWaitsOnTheAnsweringThread_isRefusedAtOnce_andOthersAreNot() {
    server.silence(); // so that the stage completes after the dependent is there
    CompletableFuture<Long> waiting =
        counter.addAsync(1).thenApply(first -> counter.add(1)).toCompletableFuture();
    server.speak();
    assertThat(catchThrowable(waiting::join)).hasCauseInstanceOf(IllegalStateException.class);

    ExecutorService own = Executors.newSingleThreadExecutor();
    assertThat(counter
            .addAsync(1)
            .thenApplyAsync(first -> counter.add(1), own)
            .toCompletableFuture()
            .join())
        .isEqualTo(4);
    own.shutdown();
  }

  @Test
  void manyThreads_sendTogether_andEachIsAnswered() throws Exception {
    ExecutorService callers = Executors.newFixedThreadPool(16);
    List<Future<?>> done = new ArrayList<>();
    for (int caller = 0; caller < 16; caller++) {
      done.add(callers.submit(() -> {
        for (int i = 0; i < 250; i++) {
          counter.add(1);
        }
      }));
    }
    for (Future<?> each : done) {
      each.get();
    }
    callers.shutdown();

    assertThat(valueOfTheNode()).isEqualTo(4_000);
  }

  @Test
  void blockingCall_showsWhereTheCallerStands() {
    Throwable failure =
        catchThrowable(() -> miso.statefulObject().getGCounter("sum").add(1));

    assertThat(failure.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals(RemoteFailuresTest.class.getName()));
  }

  /** Until the client has seen that its connection is gone; what it sent before that waits for the daemon, so nobody waits for it here. */
  private void awaitUnavailable() throws InterruptedException {
    while (true) {
      try {
        counter.getValueAsync().toCompletableFuture().get(100, TimeUnit.MILLISECONDS);
      } catch (TimeoutException sentBefore) {
        // Another one is asked for.
      } catch (ExecutionException e) {
        assertThat(e).hasCauseInstanceOf(MisoException.Unavailable.class);
        return;
      }
    }
  }

  private long valueOfTheNode() {
    CrdtName name = CrdtName.newBuilder()
        .setObjectId(OBJECT)
        .setName("sum")
        .setType(CrdtType.PNCOUNTER)
        .build();
    return server.node(node -> node.counter(name));
  }
}
