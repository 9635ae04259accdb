package io.miso.node.engine.replica;

import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The vote on a batch of those CRDTs that it is about: each checks its part, and where nothing is refused all apply theirs. The last one to vote
 * decides. Thread-safe.
 */
public final class Ballot {

  /** One that has voted and does nothing else until it hears of the decision; it then tells {@link #applied}. */
  public interface Voter {

    /** Called once, from any thread. */
    void decided(boolean applies);
  }

  /** Written by one voter each, and read by the last one. */
  private final StepResult[] results;

  private final AtomicInteger votesToCome;
  private final AtomicInteger changesToCome = new AtomicInteger();
  private final Queue<Voter> waiting = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<BatchOutcome> reply;
  private final Runnable again;
  private final Consumer<Runnable> atOnce;
  private final Queue<CompletableFuture<?>> delays = new ConcurrentLinkedQueue<>();
  private volatile boolean isVoid;

  /**
   * A vote that begins.
   *
   * @param atOnce runs an action that decides changes of several copies: either all of them survive a crash or none
   * @param again has the batch done from the start, where a CRDT could not vote
   */
  public Ballot(
      int steps,
      int voters,
      CompletableFuture<BatchOutcome> reply,
      Runnable again,
      Consumer<Runnable> atOnce) {
    this.results = new StepResult[steps];
    this.votesToCome = new AtomicInteger(voters);
    this.reply = reply;
    this.again = again;
    this.atOnce = atOnce;
  }

  /** Votes with what the steps at these places of the batch come to; nothing of them is seen by anybody yet. */
  public void vote(List<Integer> places, List<StepResult> theirs, Voter voter) {
    waiting.add(voter);
    vote(places, theirs);
  }

  /** As above, of one that changes nothing, and goes on. */
  public void vote(List<Integer> places, List<StepResult> theirs) {
    for (int i = 0; i < theirs.size(); i++) {
      results[places.get(i)] = theirs.get(i);
    }
    voted();
  }

  /** The CRDT has moved, or its peers have to be asked first: the batch begins anew. */
  public void cannotVote() {
    isVoid = true;
    voted();
  }

  /** As above, once something is over that the CRDT waits for. */
  public void cannotVoteBefore(CompletableFuture<?> over) {
    delays.add(over);
    cannotVote();
  }

  /** A CRDT failed by a bug before it had voted. */
  public void failed(RuntimeException bug) {
    reply.completeExceptionally(bug);
    cannotVote();
  }

  /** A CRDT failed by a bug after the decision: what of the batch it has applied is not known. */
  public void broken(RuntimeException bug) {
    reply.completeExceptionally(bug);
  }

  /** One voter has applied its part, and everybody can see it. */
  public void applied() {
    if (changesToCome.decrementAndGet() == 0) {
      reply.complete(new BatchOutcome.Applied(results()));
    }
  }

  /** Of all steps, once it is decided that they are applied. */
  public List<StepResult> results() {
    return List.of(results);
  }

  private void voted() {
    if (votesToCome.decrementAndGet() == 0) {
      decide();
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // beginning anew sends a message
  private void decide() {
    int refused = isVoid ? -1 : firstRefused();
    boolean applies = !isVoid && refused < 0;
    changesToCome.set(waiting.size() + 1);
    atOnce.accept(() -> waiting.forEach(voter -> voter.decided(applies)));
    if (applies) {
      applied();
    } else if (refused >= 0) {
      StepResult.Refused why = (StepResult.Refused) results[refused];
      reply.complete(new BatchOutcome.Refused(refused, why.refused()));
    } else if (!reply.isDone()) {
      CompletableFuture.allOf(delays.toArray(CompletableFuture[]::new)).thenRun(again);
    }
  }

  /** -1 where all can be done; what is applied although its outcome cannot be told is no refusal. */
  private int firstRefused() {
    for (int i = 0; i < results.length; i++) {
      if (results[i] instanceof StepResult.Refused refused && !refused.applied()) {
        return i;
      }
    }
    return -1;
  }

  /**
   * What a batch has for one CRDT.
   *
   * @param places of the steps in the batch
   */
  public record BatchPart(CrdtKey key, List<Integer> places, List<Step> steps) {

    /** The parts of a batch, in the order of their first steps. */
    public static Collection<BatchPart> of(List<BatchStep> batch) {
      Map<CrdtKey, BatchPart> parts = new LinkedHashMap<>();
      for (int place = 0; place < batch.size(); place++) {
        BatchStep step = batch.get(place);
        BatchPart part = parts.computeIfAbsent(
            step.key(), key -> new BatchPart(key, new ArrayList<>(), new ArrayList<>()));
        part.places.add(place);
        part.steps.add(step.step());
      }
      return parts.values();
    }

    public boolean areLooks() {
      return Step.areLooks(steps);
    }
  }
}
