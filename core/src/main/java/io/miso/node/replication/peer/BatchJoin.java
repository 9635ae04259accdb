package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.node.engine.heap.Fullness;
import io.miso.node.engine.table.Intake;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.replication.log.LogEntry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Joins a batch in steps of about one log entry. Local calls run between the steps, and each step checks the heap. */
final class BatchJoin {
  /** See {@link ForwardingJoin#join}. */
  interface Step {
    void join(List<Incoming> states, Consumer<CrdtKey> damaged, Runnable joined);
  }

  private final Step step;
  private final Intake intake;
  private final Peer sender;
  private final Executor actor;
  private final Iterator<List<Incoming>> steps;
  private final Consumer<BatchRefusal> done;
  private final BatchRefusal.Builder refusal = BatchRefusal.newBuilder();
  private final Queue<CrdtKey> damaged = new ConcurrentLinkedQueue<>();
  private Fullness refused = Fullness.NONE;

  /**
   * Creates the join, which starts with {@link #next}.
   *
   * @param actor runs a task in the peer's actor
   * @param done receives the states that were not joined
   */
  BatchJoin(
      Step step,
      Intake intake,
      Peer sender,
      Executor actor,
      List<List<Incoming>> parts,
      Consumer<BatchRefusal> done) {
    this.step = step;
    this.intake = intake;
    this.sender = sender;
    this.actor = actor;
    this.steps = merged(parts).iterator();
    this.done = done;
  }

  private static List<List<Incoming>> merged(List<List<Incoming>> parts) {
    List<List<Incoming>> steps = new ArrayList<>();
    List<Incoming> step = new ArrayList<>();
    for (List<Incoming> part : parts) {
      if (!step.isEmpty() && step.size() + part.size() > LogEntry.MAX_RECORDS) {
        steps.add(step);
        step = new ArrayList<>();
      }
      step.addAll(part);
    }
    steps.add(step);
    return steps;
  }

  void next() {
    if (steps.hasNext()) {
      Intake.Taken taken = intake.take(steps.next(), sender::isAlwaysTaken);
      if (Intake.count(taken.untaken()) > 0) {
        refusal.mergeFrom(taken.untaken());
        refused = refused.and(Fullness.announced(true, taken.untaken().getFullFunctionsList()));
      }
      step.join(taken.states(), damaged::add, () -> actor.execute(this::next));
      return;
    }
    // The peer must not count a state for a damaged name as delivered. It later sends the full
    // state.
    damaged.forEach(key -> refusal.addLacking(KeyHash.of(key)));
    refusal
        .clearFullFunctions()
        .addAllFullFunctions(damaged.isEmpty() ? refused.announcedNames() : List.of());
    done.accept(refusal.build());
  }
}
