package io.miso.node.trigger;

import io.miso.node.primary.Route;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Advances the position of a node that does not deliver, without work per key. The node makes sure that the delivering peer has all its changes, and then waits until that peer has
 * delivered everything that it had at that time.
 */
final class Barrier {
  /** The changes rest for this long first. They have then normally arrived, and a deadline has also passed on the peer. */
  private static final long REST_MS = 10_000;

  private final Trigger trigger;
  private Since covered = Since.NEVER;
  private long dueMs;
  private long number;
  private @Nullable Member asked;

  Barrier(Trigger trigger) {
    this.trigger = trigger;
  }

  Since oldest() {
    return covered;
  }

  /** Returns the changes to the trigger, and ignores the answer for them. */
  void cancel() {
    trigger.changes.addUnlisted(covered);
    covered = Since.NEVER;
    asked = null;
    number++;
  }

  void advance(Optional<Member> delivering) {
    if (asked != null && asked.report().getPassedBarrier() == number) {
      covered = Since.NEVER;
      asked = null;
    } else if (asked != null && !delivering.equals(Optional.of(asked))) {
      cancel();
    }
    if (covered.isNever()) {
      covered = trigger.changes.takeUnlisted();
      dueMs = trigger.scope.nowMs() + REST_MS;
    } else if (asked == null && trigger.scope.nowMs() >= dueMs) {
      delivering.ifPresent(this::ask);
    }
  }

  private void ask(Member member) {
    Route route = trigger.scope.route(trigger.function);
    if (route.hasFailover() && !member.link.equals(route.link())) {
      return;
    }
    long own = ++number;
    asked = member;
    trigger.transfer(member, isComplete -> {
      if (own != number) {
        return;
      }
      if (isComplete) {
        member.barrier = own;
      } else {
        cancel();
      }
    });
  }
}
