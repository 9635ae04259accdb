package io.miso.sdk.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.ListObject;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Request;
import io.miso.node.Effort;
import io.miso.sdk.MisoException;
import io.miso.sdk.WhileAway;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.remote.session.CoreFixture.Caller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded runs of a core and a strict node. Streams break with frames under way in both directions, attempts to connect fail, results come
 * late and in any order among CRDTs, nodes forget the session, limits are tiny and change, time passes. Each operation is recognized by its
 * amount or element.
 */
@NullUnmarked // what is missing fails the test
final class SessionSimTest {

  private static final int STEPS = 400;

  static LongStream seeds() {
    Long seed = Long.getLong("miso.seed");
    return seed == null
        ? LongStream.range(0, Effort.of("miso.cases", 100, 1_000))
        : LongStream.of(seed);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void whateverHappens_operationsAreAppliedOnceAndInOrder_andCallersAreToldTheTruth(long seed) {
    new Run(seed, true).play();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void brokenStreamsAlone_costNoAnswer(long seed) {
    Run run = new Run(seed, false);
    run.play();

    assertThat(run.failures()).isEmpty();
  }

  /** Every point at which a stream can break, one after the other. */
  @Test
  void breakAfterAnyFrame_costsNoAnswer() {
    for (int breakAfter = 0; breakAfter < 120; breakAfter++) {
      Run run = new Run(breakAfter, false);
      run.breakAfter = breakAfter;
      run.play();
      assertThat(run.failures()).isEmpty();
    }
  }

  private static final class Run {
    private final SplittableRandom random;
    private final boolean isHarsh;
    private final CoreFixture fixture;
    private final List<CrdtRef> crdts = new ArrayList<>();
    private int frames;
    private int breakAfter = -1;

    /** True if any session of this run may have a sequence. Its slots need the window that they had. */
    private final boolean usesSequences;

    private int window;

    Run(long seed, boolean isHarsh) {
      this.random = new SplittableRandom(seed);
      this.isHarsh = isHarsh;
      WhileAway whileAway = isHarsh && random.nextInt(3) == 0
          ? new WhileAway(random.nextInt(10), Duration.ofSeconds(2), random.nextBoolean())
          : new WhileAway(1_000, Duration.ofHours(1), false);
      fixture = new CoreFixture(whileAway, true, 1 + random.nextInt(12), 1_000);
      for (int i = 0; i < 4; i++) {
        crdts.add(CoreFixture.counter("counter-" + i));
        crdts.add(CoreFixture.set("set-" + i));
      }
      usesSequences = seed % 3 > 0;
      fixture.node.hasSequences = usesSequences;
      changeLimits();
    }

    void play() {
      for (int step = 0; step < STEPS; step++) {
        step();
      }
      settle();
      check();
    }

    private void step() {
      switch (random.nextInt(isHarsh ? 14 : 11)) {
        case 0, 1 -> submit();
        case 2, 3 -> sendOne();
        case 4, 5 -> arriveAtNode();
        case 6, 7 -> tell();
        case 8, 9 -> arriveAtCore();
        case 10 -> {
          if (breakAfter < 0 && random.nextInt(4) == 0) {
            lose();
          }
          connect();
        }
        case 11 -> fixture.pass(Duration.ofMillis(random.nextInt(1_500)));
        case 12 -> {
          if (random.nextInt(10) == 0) {
            lose();
            fixture.node.restart();
            fixture.node.hasSequences = usesSequences && random.nextInt(3) > 0;
          }
        }
        default -> {
          if (fixture.stream == null) {
            fixture.core.lost("refused", fixture.now);
          }
        }
      }
    }

    private void submit() {
      CrdtRef ref = crdts.get(random.nextBoolean() ? 0 : random.nextInt(crdts.size()));
      int id = fixture.callers.size() + 1;
      switch (random.nextInt(8)) {
        case 0 -> {
          reads.add(id);
          fixture.perform(ref, CoreFixture.read());
        }
        case 1 ->
          fixture.ask(
              ref,
              Request.newBuilder()
                  .setList(ListObject.newBuilder().setObjectId("object"))
                  .build(),
              false);
        default -> {
          if (ref.name().startsWith("counter")) {
            fixture.add(ref, id);
          } else {
            fixture.perform(ref, CoreFixture.addElement(id));
          }
        }
      }
    }

    private void connect() {
      if (fixture.stream == null) {
        if (random.nextInt(4) == 0) {
          changeLimits();
        }
        fixture.openStream();
      }
    }

    /** Those of a frame stay as large as what was sent already, which has to fit again. */
    private void changeLimits() {
      window = Math.max(usesSequences ? window : 0, 1 + random.nextInt(12));
      fixture.node.limits(StrictNode.LIMITS.toBuilder()
          .setUnanswered(window)
          .setReferences(1 + random.nextInt(6))
          .setFrameBytes(300 + random.nextInt(300))
          .build());
    }

    private void sendOne() {
      if (fixture.stream != null) {
        ClientFrame frame = fixture.core.nextFrame();
        if (frame != null) {
          fixture.toNode.add(frame);
          breakWhereAsked();
        }
      }
    }

    private void arriveAtNode() {
      if (fixture.stream != null && !fixture.toNode.isEmpty()) {
        fixture.stream.receive(fixture.toNode.remove());
        breakWhereAsked();
      }
    }

    private void tell() {
      if (fixture.stream != null && fixture.stream.choices() > 0) {
        fixture.toCore.add(fixture.stream.tell(random.nextInt(fixture.stream.choices())));
        breakWhereAsked();
      }
    }

    private void arriveAtCore() {
      if (!fixture.toCore.isEmpty()) {
        fixture.core.received(fixture.toCore.remove(), fixture.now);
        breakWhereAsked();
      }
    }

    private void breakWhereAsked() {
      if (frames++ == breakAfter) {
        lose();
      }
    }

    private void lose() {
      if (fixture.stream != null) {
        fixture.lose();
      }
    }

    /** Nothing fails any more, and everybody is told something. */
    private void settle() {
      breakAfter = -1;
      connect();
      fixture.toCore.forEach(frame -> fixture.core.received(frame, fixture.now));
      fixture.toCore.clear();
      fixture.exchange();
      assertThat(fixture.callers.stream()
              .filter(each -> !each.isTold())
              .map(each -> each.id + " " + each.ref + fixture.stream.choices() + fixture.toNode
                  + fixture.core.isUp()))
          .as("untold")
          .isEmpty();
      fixture.pass(Duration.ofMillis(50));
      fixture.exchange();
      assertThat(fixture.core.isBusy()).isFalse();
    }

    private void check() {
      for (CrdtRef ref : crdts) {
        List<Long> applied =
            fixture.node.applied(CoreFixture.name(ref)).stream().map(Run::idOf).toList();
        assertThat(applied).as("each once, in order").isSorted().doesNotHaveDuplicates();
        for (Caller caller : fixture.callers) {
          boolean isChange = caller.ref.equals(ref)
              && caller.response == null
              && !(caller.failure == null && isRead(caller));
          if (isChange && caller.failure == null) {
            assertThat(applied).contains((long) caller.id);
          } else if (isChange && !(caller.failure instanceof MisoException.Unconfirmed)) {
            assertThat(applied).doesNotContain((long) caller.id);
          }
        }
      }
    }

    private List<MisoException> failures() {
      return fixture.callers.stream()
          .filter(caller -> caller.failure != null)
          .map(caller -> caller.failure)
          .toList();
    }

    private boolean isRead(Caller caller) {
      return reads.contains(caller.id);
    }

    private final List<Integer> reads = new ArrayList<>();

    private static long idOf(Operation operation) {
      return operation.hasAdd() ? operation.getAdd() : operation.getAddElement().getWhole();
    }
  }
}
