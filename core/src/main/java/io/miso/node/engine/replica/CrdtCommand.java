package io.miso.node.engine.replica;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Bundle;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the copy of one CRDT is told: an {@link Operation}, or one of these. */
public interface CrdtCommand {

  /** What a session says of its records, which outlive the actor. */
  sealed interface OfSession extends CrdtCommand {
    /** Tells them. */
    void to(SessionRecords records);
  }

  /** A session has the results up to a number. */
  record Confirmed(SessionId session, long number) implements OfSession {
    @Override
    public void to(SessionRecords records) {
      records.confirmed(session, number);
    }
  }

  /** A session is over: what is recorded of it goes. */
  record SessionOver(SessionId session) implements OfSession {
    @Override
    public void to(SessionRecords records) {
      records.remove(session);
    }
  }

  /** Joins a state or delta of a peer. */
  record Join(Crdt<?> state, JoinReceipt receipt) implements CrdtCommand {}

  /** Hands pending changes to replication now, then runs the action, which must only send a message. */
  record Flush(Runnable flushed) implements CrdtCommand {}

  /** The CRDT has another debounce interval now. */
  record IntervalChanged() implements CrdtCommand {}

  /**
   * Checks the part of a batch that is about this CRDT, and votes.
   *
   * @param places of the steps in the batch
   * @param joint whether the batch changes other CRDTs as well
   * @param request recorded with this part, which changes something; null where nobody asks again, and in other parts
   */
  record Vote(
      Ballot ballot,
      List<Integer> places,
      List<Step> steps,
      boolean joint,
      @Nullable SessionRequest request)
      implements CrdtCommand {
    public boolean areLooks() {
      return Step.areLooks(steps);
    }
  }

  /** A batch that was voted on is decided; means nothing where that is known already. */
  record Decided() implements CrdtCommand {}

  /** Hands pending changes over, to leave with those of other CRDTs. */
  record HandOver(Bundle bundle) implements CrdtCommand {}

  /** A peer is known to have had the state of this version at that time, by the steady clock, or later. */
  record Acknowledged(NodeId peer, long version, long asOfMs) implements CrdtCommand {}

  /** Drops the copy where it is needed no more. */
  record Collect() implements CrdtCommand {}

  /** Some of the CRDT is over, or is to be kept no more. */
  record Expired() implements CrdtCommand {}

  /** A version of the copy is on disk, and has been handed to replication: if it is still the latest, no actor is needed. */
  record Rest(long version) implements CrdtCommand {}

  /** Peers were asked about the name. */
  record Restored() implements CrdtCommand {}

  /** The copy is no longer refreshed by peers: ask them before the next operation. */
  record Unrestore() implements CrdtCommand {}

  record DebounceElapsed() implements CrdtCommand {}

  /** What an operation changed is on disk, so that it can be answered. */
  record Answer(Runnable answer) implements CrdtCommand {}

  /** Runs an action once a number of states are joined. Thread-safe; the action runs on the thread of the last join and must only send a message. */
  public static final class JoinReceipt {
    /** For joins nobody waits for. */
    public static final JoinReceipt NONE = new JoinReceipt(0, () -> {});

    private final AtomicInteger open;
    private final Runnable whenAllJoined;

    public JoinReceipt(int joins, Runnable whenAllJoined) {
      this.open = new AtomicInteger(joins);
      this.whenAllJoined = whenAllJoined;
    }

    public void joined() {
      if (open.decrementAndGet() == 0) {
        whenAllJoined.run();
      }
    }
  }

  /** What a function asks of one CRDT. */
  public interface Operation extends CrdtCommand {

    /**
     * Of a change that has to be on disk and is in memory alone. Not {@link Reason#UNAVAILABLE}, which says that nothing was applied: clients repeat
     * that.
     */
    Refused UNSAVED = new Refused(
        Reason.INTERNAL,
        "",
        "the change was applied, but the node cannot write to its disk and would lose it in a crash; do not retry");

    /** The operation is refused if it has not started by this deadline. */
    default Deadline deadline() {
      return Deadline.NONE;
    }

    /** Returns the {@link #deadline} as a time of the steady clock. */
    default long deadlineMs() {
      return deadline().steadyMs();
    }

    CompletableFuture<?> reply();

    /** Null where it is not one update. */
    default @Nullable Update update() {
      return null;
    }

    /** Answers the whole operation with one outcome: it was refused, or read what nobody has written. */
    void answer(Outcome outcome);

    /**
     * Does it on a copy that is ready. What is returned answers, and is told whether all that can be seen by it is as safe as the settings want it:
     * a change that is not is refused, and said to be applied.
     */
    Consumer<Boolean> performOn(CrdtCopy copy);

    /**
     * Applies a local update.
     *
     * @param request recorded with it; null where nobody asks again
     */
    record Apply(
        Update update,
        Deadline deadline,
        @Nullable SessionRequest request,
        CompletableFuture<Outcome> reply)
        implements Operation {

      public Apply(Update update, Deadline deadline, CompletableFuture<Outcome> reply) {
        this(update, deadline, null, reply);
      }

      @Override
      public void answer(Outcome outcome) {
        reply.complete(outcome);
      }

      @Override
      public Consumer<Boolean> performOn(CrdtCopy copy) {
        Outcome outcome = copy.apply(update, request);
        return isSafe -> reply.complete(isSafe || outcome instanceof Refused ? outcome : UNSAVED);
      }
    }

    /** Adds to a counter. As it is answered by a value and not by a state, several can be applied as their sum. */
    record Add(Update update, CompletableFuture<StepResult> reply) implements Operation {

      @Override
      public void answer(Outcome outcome) {
        reply.complete(
            outcome instanceof Refused refused ? StepResult.of(refused) : new StepResult.Count(0));
      }

      @Override
      public Consumer<Boolean> performOn(CrdtCopy copy) {
        return performAll(List.of(this), copy);
      }

      /** As {@link #performOn} with one after the other, but they are published once. */
      public static Consumer<Boolean> performAll(List<Add> all, CrdtCopy copy) {
        List<Step> steps = new ArrayList<>(all.size());
        for (Add each : all) {
          steps.add(new Step.Change(each.update));
        }
        List<StepResult> results = copy.perform(steps);
        return isSafe -> {
          for (int i = 0; i < results.size(); i++) {
            all.get(i).reply.complete(isSafe ? results.get(i) : unsaved(results.get(i)));
          }
        };
      }
    }

    private static StepResult unsaved(StepResult ofChange) {
      return ofChange instanceof StepResult.Refused
          ? ofChange
          : new StepResult.Refused(UNSAVED, true);
    }

    /** Reads the state; waits for a restore where one is due. */
    record Read(Deadline deadline, CompletableFuture<Outcome> reply) implements Operation {

      @Override
      public void answer(Outcome outcome) {
        reply.complete(outcome);
      }

      @Override
      public Consumer<Boolean> performOn(CrdtCopy copy) {
        Outcome outcome = copy.read();
        return isSafe -> reply.complete(outcome);
      }
    }

    /** Performs steps of a session. */
    record Perform(Steps steps, CompletableFuture<List<StepResult>> reply) implements Operation {
      @Override
      public void answer(Outcome outcome) {
        StepResult each = outcome instanceof Outcome.Done done
            ? new StepResult.State(done.state())
            : StepResult.of((Refused) outcome);
        reply.complete(Collections.nCopies(steps.steps().size(), each));
      }

      @Override
      public Consumer<Boolean> performOn(CrdtCopy copy) {
        List<StepResult> results = copy.perform(steps);
        return isSafe -> reply.complete(isSafe ? results : unsaved(results));
      }

      private List<StepResult> unsaved(List<StepResult> results) {
        List<StepResult> told = new ArrayList<>(results);
        for (int i = 0; i < told.size(); i++) {
          if (!(steps.steps().get(i) instanceof Step.Look)) {
            told.set(i, Operation.unsaved(told.get(i)));
          }
        }
        return told;
      }
    }
  }
}
