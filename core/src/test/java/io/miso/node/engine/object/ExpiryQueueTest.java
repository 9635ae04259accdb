package io.miso.node.engine.object;

import static io.miso.node.engine.object.LifeCycle.PASSIVATED;
import static io.miso.node.engine.object.TestEngine.PEER;
import static io.miso.node.engine.object.TestEngine.counter;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.PNCounter;
import io.miso.crdt.TimedChange;
import io.miso.node.SeededCases;
import io.miso.node.engine.loop.LoopClock;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ExpiryQueueTest {
  private final ObjectCore object;
  private long nowMs = 1;

  ExpiryQueueTest() {
    TestEngine node = new TestEngine("");
    node.increment(counter("a"));
    object = ((Replica) node.replica(counter("a"))).object();
  }

  @Test
  void queue_returnsWhatASortedModelDoes() {
    SeededCases.forAll(ExpiryQueueTest.class, "queue_returnsWhatASortedModelDoes", this::play);
  }

  private void play(Random random) {
    LoopClock clock = new LoopClock(() -> nowMs);
    clock.tick();
    ExpiryQueue queue = new ExpiryQueue(clock);
    Map<Replica, Long> model = new HashMap<>();
    List<Replica> all = new ArrayList<>();
    for (int step = 0; step < 600; step++) {
      int choice = all.isEmpty() ? 0 : random.nextInt(10);
      if (choice < 6) {
        Replica replica = replica("c" + step, nowMs + 1 + random.nextInt(2_000));
        all.add(replica);
        schedule(queue, model, replica);
      } else if (choice < 7) {
        schedule(queue, model, all.get(random.nextInt(all.size())));
      } else if (choice < 9) {
        Replica replica = all.get(random.nextInt(all.size()));
        queue.remove(replica);
        model.remove(replica);
      } else {
        nowMs += random.nextInt(40);
        clock.tick();
        assertPolls(queue, model);
      }
    }
    nowMs += 3_000;
    clock.tick();
    assertPolls(queue, model);
    assertThat(all).allMatch(replica -> replica.expiryIndex < 0);
  }

  /** A deadline that has passed is queued for the next millisecond, so that polling ends. */
  private void schedule(ExpiryQueue queue, Map<Replica, Long> model, Replica replica) {
    queue.schedule(replica);
    model.merge(replica, Math.max(nowMs + 1, replica.published().nextMs()), Math::min);
  }

  private void assertPolls(ExpiryQueue queue, Map<Replica, Long> model) {
    List<Long> due =
        model.values().stream().filter(atMs -> atMs <= nowMs).sorted().toList();
    List<Long> polled = new ArrayList<>();
    for (Replica next = queue.pollDue(); next != null; next = queue.pollDue()) {
      polled.add(requireNonNull(model.remove(next)));
    }
    assertThat(polled).isEqualTo(due);
  }

  @Test
  void shortenedAndPostponedDeadlines_takeEffectOnTime() {
    TestEngine node = new TestEngine("");
    CrdtKey shortened = counter("shortened");
    CrdtKey postponed = counter("postponed");
    node.apply(
        shortened, new Update.Lasting(new Update.CounterAdd(1), new Update.Expire(60_000, true)));
    node.apply(
        postponed, new Update.Lasting(new Update.CounterAdd(1), new Update.Expire(2_000, true)));
    node.apply(shortened, new Update.Expire(2_000, true));
    node.apply(postponed, new Update.Expire(5_000, true));

    node.time.passes(4_000);
    assertThat(node.objects.table().hasContent(shortened)).isFalse();
    assertThat(node.objects.table().hasContent(postponed)).isTrue();
    node.time.passes(2_000);
    assertThat(node.objects.table().hasContent(postponed)).isFalse();
  }

  private Replica replica(String name, long deadlineMs) {
    TimedChange<PNCounter> change =
        TimedChange.of(PNCounter.empty(), TimedChange.Context.at(nowMs));
    change.write(PNCounter.empty().add(PEER, 5), PEER, deadlineMs);
    Published state = Published.of(change.state(), true, 1, 0, null, 0).asOf(nowMs);
    return new Replica(object, counter(name), state, PASSIVATED);
  }
}
