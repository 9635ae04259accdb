package io.miso.node.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.miso.node.operation.ReplyGate;
import io.miso.node.operation.SyncResult.NodeInfo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The held replies of one term. A batch of them first waits for the local commit. It then waits until the standby has that commit, and has answered a later probe.
 * The probe makes reads linearizable without a lease.
 *
 * <p>The methods of {@link ReplyGate} are thread-safe; the others belong to the actor.
 */
final class StandbyGate implements ReplyGate {
  private static final long UNCOMMITTED = Long.MAX_VALUE;

  private static final class Batch {
    private final List<Consumer<Boolean>> actions;
    private final long sinceMs;
    private long commit = UNCOMMITTED;
    private long probe;

    private Batch(List<Consumer<Boolean>> actions, long sinceMs) {
      this.actions = actions;
      this.sinceMs = sinceMs;
    }
  }

  private final FailoverRole role;
  private final Deque<Batch> batches = new ArrayDeque<>();
  private long probe;
  private volatile Optional<NodeInfo> standby = Optional.empty();

  @GuardedBy("this")
  private List<Consumer<Boolean>> arrived = new ArrayList<>();

  /** The answer to all calls after the term; null until then. */
  @GuardedBy("this")
  private @Nullable Boolean verdict;

  StandbyGate(FailoverRole role) {
    this.role = role;
  }

  @Override
  public void whenAnswerable(Consumer<Boolean> action) {
    Boolean known = hold(action);
    if (known != null) {
      action.accept(known);
    }
  }

  private synchronized @Nullable Boolean hold(Consumer<Boolean> action) {
    if (verdict == null) {
      arrived.add(action);
      if (arrived.size() == 1) {
        role.scope.host().execute(this::commitArrived);
      }
    }
    return verdict;
  }

  @Override
  public Optional<NodeInfo> standby() {
    return standby;
  }

  void setStandby(Optional<NodeInfo> node) {
    standby = node;
  }

  /** Returns the probe that the latest committed batch waits for. */
  long probe() {
    return probe;
  }

  private synchronized List<Consumer<Boolean>> takeArrived() {
    List<Consumer<Boolean>> taken = arrived;
    arrived = new ArrayList<>();
    return taken;
  }

  private void commitArrived() {
    Batch batch = new Batch(takeArrived(), role.time.nowMs());
    batches.add(batch);
    role.endRest();
    role.scope.whenSaved(() -> {
      batch.commit = role.copy.recent.head().getSequence();
      batch.probe = ++probe;
      role.advanceSoon();
    });
  }

  /** Releases the replies that need no later commit and no later probe. */
  void release(long commit, long answeredProbe) {
    answerWhile(batch -> batch.commit <= commit && batch.probe <= answeredProbe, true);
  }

  void failOlderThan(long maxMs) {
    answerWhile(batch -> role.time.since(batch.sinceMs) > maxMs, false);
  }

  /** Returns true if the oldest reply has waited this long for the local disk. */
  boolean isDiskSlowerThan(long maxMs) {
    return hasReplyOlderThan(maxMs) && batches.element().commit == UNCOMMITTED;
  }

  /** Returns true if the oldest reply may show a commit after this one. */
  boolean needsCommitAfter(long commit) {
    return !batches.isEmpty()
        && batches.element().commit != UNCOMMITTED
        && batches.element().commit > commit;
  }

  boolean isEmpty() {
    return batches.isEmpty();
  }

  boolean hasReplyOlderThan(long maxMs) {
    return !batches.isEmpty() && role.time.since(batches.element().sinceMs) > maxMs;
  }

  /** @param isCovered true if the standby had everything after the last request was admitted */
  void close(boolean isCovered) {
    answerWhile(batch -> true, isCovered);
    while (!closeIfEmpty(isCovered)) {
      takeArrived().forEach(action -> action.accept(isCovered));
    }
  }

  private synchronized boolean closeIfEmpty(boolean isCovered) {
    if (arrived.isEmpty()) {
      verdict = isCovered;
    }
    return arrived.isEmpty();
  }

  private void answerWhile(Predicate<Batch> isDue, boolean answer) {
    while (!batches.isEmpty() && isDue.test(batches.element())) {
      batches.remove().actions.forEach(action -> action.accept(answer));
    }
  }
}
