package io.miso.node.actor;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.ActorTestKitExtension;
import io.miso.node.ExpectedLog;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An actor is ended only when it has handled all that it took. */
final class CoreActorTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  @Test
  void ending_comesToNothingAfterAnotherMessage_andTurnsDownWhatFollowsIt() {
    Child child = new Child();
    BooleanSupplier early = child.ending();
    BooleanSupplier late = child.ending();

    assertThat(early.getAsBoolean()).isFalse();
    assertThat(late.getAsBoolean()).isTrue();

    assertThat(child.mailbox.offer(runner -> {})).isFalse();
    assertThat(child.stopped).succeedsWithin(Duration.ofSeconds(20));
  }

  @Test
  void timerThatRanOut_countsAsAMessage() {
    Child child = new Child();
    CompletableFuture<BooleanSupplier> after = new CompletableFuture<>();
    child.mailbox.tell(runner ->
        runner.tellAfter("timer", Duration.ofSeconds(1), same -> after.complete(same.ending())));
    BooleanSupplier before = child.ending();

    KIT.passes(Duration.ofSeconds(1));

    BooleanSupplier last = soon(after);
    assertThat(before.getAsBoolean()).isFalse();
    assertThat(last.getAsBoolean()).isTrue();
  }

  @Test
  void coreThatTookThePlaceOfAFailedOne_canBeEnded() throws Exception {
    Child child = new Child();
    BooleanSupplier before = child.ending();
    CompletableFuture<BooleanSupplier> after = new CompletableFuture<>();

    ExpectedLog.of(
        () -> {
          child.mailbox.tell(runner -> {
            throw new IllegalStateException("a bug");
          });
          after.complete(child.ending());
        },
        "a bug");

    assertThat(before.getAsBoolean()).isFalse();
    assertThat(soon(after).getAsBoolean()).isTrue();
  }

  @Test
  void whatIsOfferedWhileItIsEnded_isHandledOrTurnedDown() {
    for (int round = 0; round < 200; round++) {
      Child child = new Child();
      AtomicInteger handled = new AtomicInteger();
      AtomicReference<BooleanSupplier> ending = new AtomicReference<>(() -> false);
      Task count = runner -> {
        handled.incrementAndGet();
        ending.set(runner.ending());
      };
      CompletableFuture<Integer> taken = CompletableFuture.supplyAsync(() -> {
        int all = 0;
        while (all < 1_000 && child.mailbox.offer(count)) {
          all++;
          LockSupport.parkNanos(all % 3 * 10_000L);
        }
        return all;
      });

      while (!requireNonNull(ending.get()).getAsBoolean()) {
        Thread.onSpinWait();
      }

      soon(child.stopped);
      assertThat(handled).hasValue(soon(taken));
    }
  }

  private static <T> T soon(CompletableFuture<T> future) {
    return future.orTimeout(20, TimeUnit.SECONDS).join();
  }

  private interface Task extends Consumer<Runner<Task>> {}

  /** Does what it is told, as the child of another core. */
  private static final class Child {
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private final Mailbox<Task> mailbox;

    private Child() {
      CompletableFuture<Mailbox<Task>> started = new CompletableFuture<>();
      KIT.spawn(CoreActor.<String>create(parent -> {
        started.complete(parent.startLasting("child", this::core));
        return message -> {};
      }));
      mailbox = soon(started);
    }

    private Core<Task> core(Runner<Task> runner) {
      return new Core<>() {
        @Override
        public void handle(Task task) {
          task.accept(runner);
        }

        @Override
        public void stopped() {
          stopped.complete(true);
        }
      };
    }

    private BooleanSupplier ending() {
      CompletableFuture<BooleanSupplier> ending = new CompletableFuture<>();
      mailbox.tell(runner -> ending.complete(runner.ending()));
      return soon(ending);
    }
  }
}
