package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.sdk.Batch;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Lease;
import io.miso.sdk.MaxRegister;
import io.miso.sdk.MisoException;
import io.miso.sdk.MisoException.ConditionFailed;
import io.miso.sdk.ORSet;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Versioned;
import io.miso.sdk.jackson.Jackson3Elements;
import io.miso.testing.MisoNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Conditions and locks of a function with a primary, used on all three nodes. */
final class ConditionsSimTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration SETTLED = Duration.ofSeconds(10);
  private static final ElementType<Part> PARTS = Jackson3Elements.of(Part.class);

  record Part(int id, int count) {}

  private static Element older(int id) {
    return Element.ofObject(Map.of("id", id));
  }

  abstract static class WithPrimary {
    abstract MisoNodes nodes();

    Lease acquire(StatefulObject object, Duration ttl) {
      return await(object.getLock("job").tryAcquireAsync(ttl)).orElseThrow();
    }

    static MaxRegister<Number> fence(StatefulObject object) {
      return object.getMaxRegister("miso:fence:job", ElementType.NUMBER);
    }

    StatefulObject on(int node) {
      return nodes().miso(node, "jobs").statefulObject("report");
    }

    <T> T await(CompletionStage<T> stage) {
      return nodes().cluster().await(stage);
    }

    /** Starts a call on every node at once. */
    <T> List<T> race(Function<StatefulObject, CompletionStage<T>> call) {
      List<StatefulObject> objects = IntStream.range(0, 3).mapToObj(this::on).toList();
      return objects.stream().map(call).toList().stream().map(this::await).toList();
    }

    static CompletionStage<Boolean> add(Batch batch) {
      var unused = batch.getPNCounter("sum").addAsync(1);
      return batch.tryApplyAsync();
    }

    @Test
    void oneOfThreeNodes_passesEachCondition() {
      nodes().advance(SETTLED);
      assertThat(race(object -> add(object.batch().requireAbsent(object.getPNCounter("sum")))))
          .containsOnlyOnce(true);
      assertThat(race(object -> add(object.batch().requireEqual(object.getPNCounter("sum"), 1))))
          .containsOnlyOnce(true);
      assertThat(race(object -> add(object.batch().once("call", MINUTE)))).containsOnlyOnce(true);

      // A node whose condition has failed reads the primary's version next.
      List<Versioned<Long>> read = race(object -> object.getPNCounter("sum").getVersionedAsync());
      assertThat(read).containsOnly(new Versioned<>(3L, read.get(0).version()));
      assertThat(race(object -> add(object
              .batch()
              .requireUnchanged(object.getPNCounter("sum"), read.get(0).version()))))
          .containsOnlyOnce(true);
    }

    @Test
    void recordsInAnOlderForm_areComparedAfterTheWritesOfTheBatch() {
      nodes().advance(SETTLED);
      await(on(0).getORSet("parts", ElementType.ELEMENT).addAsync(older(1)));

      assertThat(race(object -> {
            Batch batch = object.batch();
            var unused = batch.getORSet("parts", ElementType.ELEMENT).addAsync(older(2));
            batch.requireEqual(
                object.getORSet("parts", PARTS), Set.of(new Part(1, 0), new Part(2, 0)));
            return add(batch);
          }))
          .containsOnly(true);
      nodes().advance(SETTLED);
      assertThat(on(1).getPNCounter("sum").getValue()).isEqualTo(3);
    }

    @Test
    void lock_hasOneHolder_andFencesAnExpiredOne() {
      nodes().advance(SETTLED);
      List<Lease> leases = race(object -> object.getLock("job").tryAcquireAsync(SETTLED)).stream()
          .flatMap(Optional::stream)
          .toList();
      assertThat(leases).hasSize(1);
      Lease first = leases.get(0);
      assertThat(await(first.renewAsync(SETTLED.multipliedBy(2)))).isTrue();
      nodes().advance(SETTLED.plusSeconds(1));
      assertThat(await(on(1).getLock("job").tryAcquireAsync(MINUTE))).isEmpty();
      assertThat(await(add(on(1).batch().requireHeld(first)))).isTrue();

      nodes().advance(SETTLED);
      Lease second = await(on(2).getLock("job").tryAcquireAsync(MINUTE)).orElseThrow();
      assertThat(second.token()).isGreaterThan(first.token()).isLessThan(1L << 53);
      assertThat(await(first.renewAsync(MINUTE))).isFalse();
      assertThat(await(first.releaseAsync())).isFalse();
      assertThatExceptionOfType(ConditionFailed.class)
          .isThrownBy(on(1).batch().requireHeld(first)::apply)
          .matches(e -> e.condition() == ConditionFailed.Kind.HELD && e.name().equals("job"));
      assertThat(await(second.releaseAsync())).isTrue();
      assertThat(acquire(on(0), MINUTE).token()).isGreaterThan(second.token());
    }

    @Test
    void tokens_keepGrowing_afterTheObjectIsDeleted() {
      nodes().advance(SETTLED);
      long last = 0;
      for (int round = 0; round < 9; round++) {
        StatefulObject object = on(round / 3);
        long token = acquire(object, MINUTE).token();
        assertThat(token).isGreaterThan(last);
        last = token;
        assertThat(await(object.deleteAsync())).isEqualTo(2);
      }
    }

    @Test
    void fenceThatIsAheadOfTheClock_growsByOne() {
      long ahead = 1L << 52;
      fence(on(0)).assign(ahead);

      assertThat(acquire(on(1), MINUTE).token()).isEqualTo(ahead + 1);
      assertThat(await(on(1).getLock("other").tryAcquireAsync(MINUTE))
              .orElseThrow()
              .token())
          .isLessThan(ahead);
    }

    @Test
    void ttlOfTheObject_leavesLeasesTokensAndIdsAlone() {
      StatefulObject object = on(0);
      assertThat(await(object.getLock("job").tryAcquireAsync(SETTLED))).isPresent();
      assertThat(await(add(object.batch().once("call", MINUTE.multipliedBy(10)))))
          .isTrue();

      assertThat(await(object.persistAsync())).isOne();
      assertThat(await(object.expireAfterAsync(SETTLED.multipliedBy(2)))).isOne();
      assertThat(await(object.expiresAtAsync())).isPresent();
      nodes().advance(SETTLED.plusSeconds(1));
      long token = acquire(object, SETTLED).token();
      nodes().advance(SETTLED.plusSeconds(1));

      assertThat(fence(object).getValue()).contains(token);
      assertThat(acquire(object, MINUTE).token()).isGreaterThan(token);
      assertThat(await(add(object.batch().once("call", MINUTE)))).isFalse();
    }
  }

  @Nested
  final class ManualPrimary extends WithPrimary {
    @RegisterExtension
    final MisoNodes nodes =
        MisoNodes.of(3, Map.of("miso.functions.primaries", List.of("jobs=node-0")));

    @Override
    MisoNodes nodes() {
      return nodes;
    }

    @Test
    void tokens_keepGrowing_afterAForcedTakeoverHasMissedOne() {
      nodes.advance(SETTLED);
      nodes.isolate(0);
      long missed = acquire(on(0), SETTLED).token();
      nodes.advance(MINUTE);
      await(nodes
          .cluster()
          .node(1)
          .operations()
          .setPrimary(SetPrimaryRequest.newBuilder()
              .setFunction("jobs")
              .setNode("node-1")
              .setForce(true)
              .build()));
      long next = acquire(on(1), SETTLED).token();
      assertThat(next).isGreaterThan(missed);
      nodes.heal();
      nodes.advance(MINUTE);

      assertThat(fence(on(1)).getValue()).contains(next);
      on(1).delete();
      assertThat(acquire(on(1), SETTLED).token()).isGreaterThan(next);
    }
  }

  @Nested
  final class Failover extends WithPrimary {
    @RegisterExtension
    final MisoNodes nodes = MisoNodes.of(
        3,
        Map.of(
            "miso.storage.mode",
            "async",
            "miso.storage.directory",
            "unused",
            "miso.failover.voters",
            List.of("node-0", "node-1", "node-2"),
            "miso.failover.functions",
            List.of("jobs")));

    @Override
    MisoNodes nodes() {
      return nodes;
    }

    private int primary() {
      return Integer.parseInt(
          nodes.cluster().node(0).route("jobs").assignment().name().substring("node-".length()));
    }

    /** The queue of docs/failover.md. */
    private static void work(StatefulObject queue, List<String> done) {
      ORSet<String> pending = queue.getORSet("pending");
      for (String job : pending.getValue()) {
        if (queue.batch().once(job, MINUTE).tryApply()) {
          done.add(job);
          pending.remove(job);
        }
      }
    }

    @Test
    void jobThatWasClaimedBeforeAFailover_runsAfterTheTtl() {
      nodes.advance(SETTLED);
      int primary = primary();
      StatefulObject queue = on((primary + 1) % 3);
      List.of("claimed", "free").forEach(queue.getORSet("pending")::add);
      assertThat(queue.batch().once("claimed", MINUTE).tryApply()).isTrue();
      nodes.crash(primary);
      nodes.advance(SETTLED);
      List<String> done = new ArrayList<>();

      work(queue, done);
      assertThat(done).containsExactly("free");
      nodes.advance(MINUTE);
      work(queue, done);

      assertThat(done).containsExactly("free", "claimed");
      assertThat(queue.getORSet("pending").getValue()).isEmpty();
    }

    @Test
    void previewThatAFailoverLoses_leavesItsBatchSafeToRetry() {
      nodes.advance(SETTLED);
      int primary = primary();
      StatefulObject object = on((primary + 1) % 3);
      object.getLWWRegister("part", ElementType.ELEMENT).assign(older(1));
      Supplier<CompletionStage<Boolean>> call = () ->
          add(object.batch().requireEqual(object.getLWWRegister("part", PARTS), new Part(1, 0)));

      nodes.cluster().pause(primary);
      CompletionStage<Boolean> lost = call.get();
      nodes.advance(Duration.ofMillis(100));
      nodes.crash(primary);
      nodes.advance(SETTLED);

      assertThat(lost)
          .failsWithin(Duration.ZERO)
          .withThrowableThat()
          .withCauseInstanceOf(MisoException.Unavailable.class);
      assertThat(await(call.get())).isTrue();
      assertThat(object.getPNCounter("sum").getValue()).isEqualTo(1);
    }

    @Test
    void versionsIdsAndLeases_surviveAFailover() {
      nodes.advance(SETTLED);
      int primary = primary();
      StatefulObject object = on((primary + 1) % 3);
      assertThat(await(add(object.batch().once("call", MINUTE)))).isTrue();
      String version = await(object.getPNCounter("sum").getVersionedAsync()).version();
      Lease lease = await(object.getLock("job").tryAcquireAsync(MINUTE)).orElseThrow();

      nodes.crash(primary);
      nodes.advance(SETTLED);

      assertThat(await(add(object.batch().once("call", MINUTE)))).isFalse();
      assertThat(await(object.getLock("job").tryAcquireAsync(MINUTE))).isEmpty();
      assertThat(await(add(object
              .batch()
              .requireHeld(lease)
              .requireUnchanged(object.getPNCounter("sum"), version))))
          .isTrue();
      assertThat(await(lease.releaseAsync())).isTrue();
      assertThat(fence(object).getValue()).contains(lease.token());
      assertThat(acquire(object, MINUTE).token()).isGreaterThan(lease.token());
    }
  }
}
