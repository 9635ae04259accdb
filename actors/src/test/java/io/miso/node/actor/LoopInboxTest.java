package io.miso.node.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The test runs the turns of the loop and of the actor. */
final class LoopInboxTest {

  private record Message(boolean isBrief, BooleanSupplier work) {}

  private final Deque<Runnable> loop = new ArrayDeque<>();
  private final LoopInbox inbox = new LoopInbox(loop::add);
  private final List<String> handled = new ArrayList<>();
  private boolean isActorWoken;

  LoopInboxTest() {
    inbox.open(new LoopInbox.Owner() {
      @Override
      public boolean isBrief(Object message) {
        return ((Message) message).isBrief();
      }

      @Override
      public boolean handle(Object message) {
        return ((Message) message).work().getAsBoolean();
      }

      @Override
      public void wake() {
        isActorWoken = true;
      }
    });
    assertThat(runActor()).isTrue();
  }

  @Test
  void longMessage_goesToTheActor_andIsNotOvertaken() {
    inbox.add(message("first", true), true);
    inbox.add(message("long", false), true);
    inbox.add(message("last", true), true);

    loop.remove().run();
    assertThat(runActor()).isTrue();

    assertThat(handled).containsExactly("first on the loop", "long", "last");
  }

  @Test
  void manyBriefMessages_takeSeveralTurns_andNeedNoActor() {
    for (int i = 0; i <= LoopInbox.MESSAGES_PER_TURN; i++) {
      inbox.add(message("brief", true), true);
    }

    loop.remove().run();
    assertThat(handled).hasSize(LoopInbox.MESSAGES_PER_TURN);
    loop.remove().run();

    assertThat(handled).hasSize(LoopInbox.MESSAGES_PER_TURN + 1);
    assertThat(loop).isEmpty();
    assertThat(isActorWoken).isFalse();
  }

  @Test
  void busyLoop_doesNotHoldUpTheActor() {
    inbox.add(message("brief", true), true);
    inbox.add(message("heartbeat", false), false);

    assertThat(runActor()).isTrue();

    assertThat(handled).containsExactly("brief", "heartbeat");
  }

  @Test
  void busyActor_doesNotHoldUpTheLoop() {
    inbox.add(
        new Message(false, () -> {
          inbox.add(message("brief", true), true);
          assertThat(CompletableFuture.runAsync(loop.remove()))
              .succeedsWithin(Duration.ofSeconds(60));
          return handled.add("long");
        }),
        false);

    assertThat(runActor()).isTrue();

    assertThat(handled).containsExactly("long", "brief");
  }

  @Test
  void failureOnTheLoop_failsOnlyTheActor() {
    inbox.add(
        new Message(true, () -> {
          throw new IllegalStateException("a bug");
        }),
        true);
    inbox.add(message("later", true), true);

    loop.remove().run();

    assertThatThrownBy(this::runActor).hasMessage("a bug");
    assertThat(handled).isEmpty();
  }

  @Test
  void lastMessageOnTheLoop_stopsTheActor() {
    inbox.add(new Message(true, () -> false), true);
    inbox.add(message("later", true), true);

    loop.remove().run();

    assertThat(runActor()).isFalse();
    assertThat(handled).isEmpty();
  }

  private Message message(String name, boolean isBrief) {
    return new Message(isBrief, () -> handled.add(inbox.isOnLoop() ? name + " on the loop" : name));
  }

  private boolean runActor() {
    assertThat(isActorWoken).isTrue();
    isActorWoken = false;
    return inbox.runInActor();
  }
}
