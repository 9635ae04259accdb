package io.miso.sdk.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.remote.session.StrictServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The SDK on a direct connection to a real node. Relays on a second loopback address stand for a forwarded port. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DirectConnectionTest {

  private static final String FORWARDED = "127.0.0.2";

  private ReservedPort directPort;
  private MisoNode node;

  @BeforeAll
  void start() throws IOException {
    directPort = new ReservedPort();
    node = MisoNode.start(NodeSettings.from(ConfigFactory.parseString(
            "miso { grpc { host = 127.0.0.1, port = 0 }, discovery.methods = [config], direct.port = "
                + directPort.number() + " }")
        .withFallback(ConfigFactory.load())));
  }

  @AfterAll
  void stop() throws IOException {
    node.close();
    directPort.close();
  }

  @Test
  void unreachableDirectPort_leavesTheSessionOnGrpc() throws IOException {
    try (Relay grpc = new Relay(new InetSocketAddress("127.0.0.3", node.port()), node.port());
        Miso miso = connect("127.0.0.3")) {
      PNCounter counter = miso.statefulObject().getPNCounter("fallback");

      assertThat(counter.add(1)).isEqualTo(1);
      assertThat(grpc.cut(true)).isTrue();
      assertThat(counter.add(1)).isEqualTo(2);
    }
  }

  @Test
  @SuppressWarnings("try") // the gRPC port only has to be forwarded
  void brokenDirectConnections_loseAndRepeatNothing() throws IOException {
    try (Relay grpc = forward(node.port());
        Relay direct = forward(directPort.number());
        Miso miso = connect(FORWARDED)) {
      List<CompletableFuture<Long>> results = new ArrayList<>();
      for (int round = 0; round < 6; round++) {
        for (int i = 0; i < 300; i++) {
          results.add(miso.statefulObject()
              .getPNCounter("cut-" + i / 100)
              .addAsync(1)
              .toCompletableFuture());
        }
        results.get(results.size() - 250).join();
        assertThat(direct.cut(round % 2 == 0)).as("the session is direct").isTrue();
        assertThat(miso.statefulObject().getPNCounter("cut-2").getValue())
            .isEqualTo(100L * (round + 1));
      }

      for (int i = 0; i < results.size(); i++) {
        assertThat(results.get(i).join()).isEqualTo(i / 300 * 100 + i % 100 + 1);
      }
    }
  }

  @Test
  void loneAndConcurrentCallers_alternate_andCallbacksStayOffTheCallersThreads() throws Exception {
    ExecutorService callers = Executors.newFixedThreadPool(3);
    try (Miso miso = connect("127.0.0.1")) {
      List<Callable<Long>> tasks = new ArrayList<>();
      for (int caller = 0; caller < 3; caller++) {
        PNCounter counter = miso.statefulObject().getPNCounter("caller-" + caller);
        int calls = 600 * (caller + 1);
        tasks.add(() -> callInTurns(counter, calls));
      }

      List<Future<Long>> totals = callers.invokeAll(tasks);

      for (int caller = 0; caller < 3; caller++) {
        assertThat(totals.get(caller).get()).isEqualTo(600L * (caller + 1));
      }
    } finally {
      callers.shutdownNow();
    }
  }

  private static long callInTurns(PNCounter counter, int calls) throws Exception {
    for (int call = 1; call <= calls; call++) {
      if (call % 7 == 0) {
        Thread completer = counter
            .addAsync(1)
            .thenApply(value -> Thread.currentThread())
            .toCompletableFuture()
            .get(20, TimeUnit.SECONDS);
        assertThat(completer.getName())
            .isIn("miso-session", Thread.currentThread().getName());
      } else {
        assertThat(counter.add(1)).isEqualTo(call);
      }
    }
    return counter.getValue();
  }

  @Test
  void interruptedLoneCaller_doesNotBreakTheSession() {
    try (Miso miso = connect("127.0.0.1")) {
      PNCounter counter = miso.statefulObject().getPNCounter("interrupted");
      counter.add(1);

      Thread.currentThread().interrupt();
      try {
        counter.add(1);
      } catch (MisoException.Unconfirmed unlessTheResponseWasFaster) {
        assertThat(unlessTheResponseWasFaster).hasMessageContaining("interrupted");
      }

      assertThat(Thread.interrupted()).isTrue();
      assertThat(counter.add(1)).isEqualTo(3);
      assertThatThrownBy(() -> counter.add(Long.MIN_VALUE))
          .isInstanceOf(MisoException.InvalidRequest.class);
      assertThat(counter.addAsync(1).toCompletableFuture().join()).isEqualTo(4);
    }
  }

  private Miso connect(String host) {
    return StrictServer.client(node.port()).host(host).connect();
  }

  private static Relay forward(int port) throws IOException {
    return new Relay(new InetSocketAddress(FORWARDED, port), port);
  }
}
