package io.miso.node.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.ExpectedLog;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The timers and children of a core. */
final class CoreActorTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final ActorRef<Task> actor =
      KIT.spawn(CoreActor.<Task>create(runner -> task -> task.accept(runner)));
  private final List<String> fired = new CopyOnWriteArrayList<>();

  @Test
  void timerThatIsReplacedOrCancelled_doesNotFire_evenIfItIsAlreadyInTheMailbox() {
    run(runner -> {
      runner.tellAfter("replaced", SECOND, same -> fired.add("old"));
      runner.tellAfter("cancelled", SECOND, same -> fired.add("cancelled"));
      KIT.passes(SECOND);
      runner.tellAfter("replaced", SECOND, same -> fired.add("new"));
      runner.cancel("cancelled");
    });

    passes(SECOND);

    assertThat(fired).containsExactly("new");
  }

  @Test
  void periodicTimer_firesUntilItIsCancelled() {
    run(runner -> runner.tellEvery("timer", SECOND, same -> fired.add("tick")));
    passes(SECOND);
    passes(SECOND);

    run(runner -> runner.cancel("timer"));
    passes(SECOND);

    assertThat(fired).hasSize(2);
  }

  @Test
  void vitalChildThatFails_stopsItsParent() throws Exception {
    Mailbox<Task> child = startVitalChild();

    ExpectedLog.of(
        () -> {
          child.tell(runner -> {
            throw new IllegalStateException("a bug");
          });
          KIT.probe().expectTerminated(actor);
        },
        "a bug",
        "/child-0#");
  }

  @Test
  void vitalChildThatIsUnwatched_stopsAlone() {
    Mailbox<Task> child = startVitalChild();
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    run(runner -> {
      runner.unwatch(child);
      runner.whenOver(child, same -> over.complete(true));
    });

    child.tell(Runner::stop);

    assertThat(over).succeedsWithin(Duration.ofSeconds(20));
    run(runner -> fired.add("alive"));
    assertThat(fired).containsExactly("alive");
  }

  private Mailbox<Task> startVitalChild() {
    return call(runner -> runner.<Task>startVital("child", own -> task -> task.accept(own)));
  }

  private void passes(Duration duration) {
    KIT.passes(duration);
    run(runner -> {});
  }

  private void run(Task task) {
    call(runner -> {
      task.accept(runner);
      return true;
    });
  }

  private <T> T call(Function<Runner<Task>, T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    actor.tell(runner -> result.complete(work.apply(runner)));
    return result.orTimeout(20, TimeUnit.SECONDS).join();
  }

  private interface Task extends Consumer<Runner<Task>> {}
}
