package io.miso.node.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.runtime.Mailbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class EventLoopsTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final AtomicInteger LOOPS = new AtomicInteger();

  private final EventLoops.Loop loop = EventLoops.of(KIT.system()).get(LOOPS.getAndIncrement());

  @Test
  void actorsOfOneLoop_shareAThread_andAnotherLoopHasItsOwn() {
    Thread first = start(loop).call(Thread::currentThread);
    Thread second = start(loop).call(Thread::currentThread);
    EventLoops.Loop other = EventLoops.of(KIT.system()).get(LOOPS.getAndIncrement());

    assertThat(second).isSameAs(first);
    assertThat(start(other).call(Thread::currentThread)).isNotSameAs(first);
  }

  @Test
  void borrowersAndActors_neverOverlap() {
    List<Started> actors = List.of(start(loop), start(loop));
    AtomicInteger inside = new AtomicInteger();
    AtomicInteger overlaps = new AtomicInteger();
    int[] unguarded = {0};
    Runnable exclusive = () -> {
      if (inside.incrementAndGet() > 1) {
        overlaps.incrementAndGet();
      }
      int before = unguarded[0];
      LockSupport.parkNanos(10_000);
      unguarded[0] = before + 1;
      inside.decrementAndGet();
    };

    List<CompletableFuture<Void>> callers = new ArrayList<>();
    for (Started actor : List.of(actors.get(0), actors.get(1), actors.get(0))) {
      callers.add(CompletableFuture.runAsync(
          () -> {
            for (int i = 0; i < 200; i++) {
              actor.mailbox().tell(exclusive);
              enter();
              exclusive.run();
              loop.exit();
            }
          },
          task -> new Thread(task).start()));
    }

    assertThat(callers).allSatisfy(caller -> assertThat(caller).succeedsWithin(PATIENCE));
    enter();
    loop.exit();
    assertThat(overlaps).hasValue(0);
    assertThat(unguarded[0]).isEqualTo(3 * 2 * 200);
  }

  @Test
  void borrowedLoop_refusesItsBorrowerAndOthers_andRunsMessagesAfterwards() {
    Started actor = start(loop);
    CompletableFuture<Boolean> handled = new CompletableFuture<>();
    enter();
    try {
      assertThat(loop.tryEnter()).isFalse();
      assertThat(CompletableFuture.supplyAsync(loop::tryEnter).join()).isFalse();
      actor.mailbox().tell(() -> handled.complete(true));
      assertThat(handled).isNotDone();
    } finally {
      loop.exit();
    }

    assertThat(handled).succeedsWithin(PATIENCE);
  }

  @Test
  void loopThatRunsAnActor_cannotBeEntered_byThatActorOrByOthers() {
    Started actor = start(loop);

    assertThat(actor.call(loop::tryEnter)).isFalse();
    assertThat(actor.call(() -> CompletableFuture.supplyAsync(loop::tryEnter).join()))
        .isFalse();
  }

  @Test
  void thread_endsWithTheLastActor_andALaterActorGetsANewOne() {
    Started first = start(loop);
    Started last = start(loop);
    Thread thread = first.call(Thread::currentThread);
    KIT.stop(first.parent());
    KIT.passes(Duration.ofSeconds(5));
    assertThat(last.call(Thread::currentThread)).isSameAs(thread);

    KIT.stop(last.parent());

    KIT.probe().awaitAssert(() -> {
      KIT.passes(Duration.ofSeconds(5));
      assertThat(thread.isAlive()).isFalse();
      return null;
    });
    assertThat(start(loop).call(Thread::currentThread)).isNotSameAs(thread);
    enter();
    loop.exit();
  }

  private void enter() {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!loop.tryEnter()) {
      assertThat(System.nanoTime() - deadline).as("the loop becomes idle").isNegative();
      LockSupport.parkNanos(10_000);
    }
  }

  private static Started start(EventLoops.Loop loop) {
    CompletableFuture<Mailbox<Runnable>> child = new CompletableFuture<>();
    ActorRef<Void> parent = KIT.spawn(Behaviors.setup(context -> {
      child.complete(CoreActor.<Runnable>startVital(
          context, "tasks", runner -> Runnable::run, loop.dispatcher(), null));
      return Behaviors.empty();
    }));
    return new Started(parent, child.orTimeout(20, TimeUnit.SECONDS).join());
  }

  private record Started(ActorRef<Void> parent, Mailbox<Runnable> mailbox) {
    <T> T call(Supplier<T> work) {
      return CompletableFuture.supplyAsync(work, mailbox::tell)
          .orTimeout(20, TimeUnit.SECONDS)
          .join();
    }
  }
}
