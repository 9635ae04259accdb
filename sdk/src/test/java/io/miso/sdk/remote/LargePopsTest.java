package io.miso.sdk.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Batch;
import io.miso.sdk.CrdtList;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No pop loses its element to the size of a frame. The daemon has smaller frames than the primary of the function {@code relayed}. */
@Timeout(120)
final class LargePopsTest {
  private static final String JOB = "x".repeat(40_000);

  private static MisoNode primary;
  private static MisoNode daemon;

  @BeforeAll
  static void start() {
    primary = start("node-name = primary");
    daemon = start("""
        node-name = daemon
        discovery.seeds = ["127.0.0.1:%d"]
        limits { value-bytes = 50 KiB, request-bytes = 100 KiB }
        """.formatted(primary.port()));
    daemon.firstRound().toCompletableFuture().join();
  }

  private static MisoNode start(String own) {
    String settings = """
        miso {
          grpc.port = 0
          storage.mode = none
          discovery.methods = [config]
          peers { handshake-timeout = 30 s, acceptable-pause = 30 s }
          functions.primaries = ["relayed=primary"]
          %s
        }
        """.formatted(own);
    return MisoNode.start(
        NodeSettings.from(ConfigFactory.parseString(settings).withFallback(ConfigFactory.load())));
  }

  @AfterAll
  static void stop() {
    daemon.close();
    primary.close();
  }

  private static Miso connect(MisoNode node, String function) {
    return Miso.builder().host("127.0.0.1").port(node.port()).function(function).connect();
  }

  private static CrdtList<String> jobs(StatefulObject object, int count) {
    CrdtList<String> jobs = object.getList("jobs");
    for (int i = 0; i < count; i++) {
      jobs.pushBack(JOB);
    }
    return jobs;
  }

  private static List<CompletableFuture<Optional<String>>> pop(CrdtList<String> jobs, int count) {
    return Stream.generate(() -> jobs.popFrontAsync().toCompletableFuture())
        .limit(count)
        .toList();
  }

  private static void assertPopped(List<CompletableFuture<Optional<String>>> pops) {
    assertThat(pops).allSatisfy(pop -> assertThat(pop.join()).contains(JOB));
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "relayed"})
  void batchThatPopsMoreThanAFrame_appliesNothing(String function) {
    try (Miso miso = connect(daemon, function)) {
      StatefulObject object = miso.statefulObject("many");
      CrdtList<String> jobs = jobs(object, 3);
      Batch batch = object.batch();
      CompletionStage<Long> taken = batch.getPNCounter("taken").addAsync(3);
      List<CompletableFuture<Optional<String>>> pops = pop(batch.getList("jobs"), 3);

      assertThatExceptionOfType(MisoException.LimitExceeded.class)
          .isThrownBy(batch::apply)
          .withMessageContaining("the batch was not applied");

      assertThat(taken).isCompletedExceptionally();
      assertThat(pops).allMatch(CompletableFuture::isCompletedExceptionally);
      assertThat(object.getPNCounter("taken").add(1)).isEqualTo(1);
      assertPopped(pop(jobs, 3));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "relayed"})
  void smallerRead_failsInsteadOfAPop(String function) {
    try (Miso miso = connect(daemon, function)) {
      StatefulObject object = miso.statefulObject("reads");
      jobs(object, 2);
      object.getLWWRegister("note").assign("n".repeat(30_000));
      Batch batch = object.batch();
      CompletionStage<Optional<String>> note = batch.getLWWRegister("note").getValueAsync();
      List<CompletableFuture<Optional<String>>> pops = pop(batch.getList("jobs"), 2);

      batch.apply();

      assertPopped(pops);
      assertThatExceptionOfType(CompletionException.class)
          .isThrownBy(note.toCompletableFuture()::join)
          .withCauseInstanceOf(MisoException.LimitExceeded.class);
    }
  }

  @Test
  void elementThatExceedsAFrame_stays_forANodeWithLargerFrames() {
    try (Miso large = connect(primary, "relayed");
        Miso small = connect(daemon, "relayed")) {
      String job = JOB.repeat(3);
      CrdtList<String> jobs = large.statefulObject("one").getList("jobs");
      jobs.pushBack(job);

      assertThatExceptionOfType(MisoException.LimitExceeded.class)
          .isThrownBy(small.statefulObject("one").getList("jobs")::popFront)
          .withMessageContaining("pop not applied");

      assertThat(jobs.popFront()).contains(job);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "relayed"})
  void embeddedBatch_isNotLimitedByAFrame(String function) {
    try (Miso miso = EmbeddedMiso.of(daemon, function, "embedded")) {
      StatefulObject object = miso.statefulObject("embedded");
      jobs(object, 3);
      Batch batch = object.batch();
      List<CompletableFuture<Optional<String>>> pops = pop(batch.getList("jobs"), 3);

      batch.apply();

      assertPopped(pops);
    }
  }
}
