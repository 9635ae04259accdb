package io.miso.node.engine;

import io.miso.node.engine.debounce.Together;
import io.miso.node.engine.replica.Ballot;
import io.miso.node.engine.replica.Ballot.BatchPart;
import io.miso.node.engine.replica.CrdtCommand;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.StepResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Has the CRDTs of one object vote on batches; each sees them in the order in which they begin here. */
final class Batches {
  private final ObjectCore object;
  private final ObjectNames names;
  private final Together together;
  private final ObjectScope scope;

  /** No batch is under way. */
  Batches(ObjectCore object, ObjectNames names, Together together, ObjectScope scope) {
    this.object = object;
    this.names = names;
    this.together = together;
    this.scope = scope;
  }

  void begin(List<BatchStep> steps, CompletableFuture<BatchOutcome> reply) {
    BatchStep recorded =
        steps.stream().filter(step -> step.request() != null).findFirst().orElse(null);
    List<StepResult> before = recorded == null ? null : answerTo(recorded);
    if (before != null) {
      reply.complete(new BatchOutcome.Applied(before));
      return;
    }
    Collection<BatchPart> parts = BatchPart.of(steps);
    if (waitsForPeers(parts, steps, reply) || isRefused(parts, reply)) {
      return;
    }
    boolean joint = parts.stream().filter(part -> !part.areLooks()).count() > 1;
    Ballot ballot = new Ballot(
        steps.size(),
        parts.size(),
        reply,
        () -> object.batchAgain(steps, reply),
        scope.durability()::atOnce);
    List<CrdtKey> changing = new ArrayList<>();
    for (BatchPart part : parts) {
      CrdtCommand.Vote vote = new CrdtCommand.Vote(
          ballot,
          part.places(),
          part.steps(),
          joint,
          recorded != null && recorded.key().equals(part.key()) ? recorded.request() : null);
      CrdtHandle handle = started(part.key());
      if (handle != null) {
        handle.tell(vote);
      } else if (part.areLooks()) {
        ballot.vote(part.places(), empty(part));
        continue;
      } else {
        handle = object.start(part.key(), vote);
      }
      if (joint && !part.areLooks()) {
        changing.add(part.key());
      }
    }
    together.add(changing);
  }

  /** What became of the batch, where the node did it before it was restarted. */
  private @Nullable List<StepResult> answerTo(BatchStep recorded) {
    CrdtHandle copy = scope.table().here(recorded.key());
    return copy == null || recorded.request() == null
        ? null
        : copy.sessions().answerTo(recorded.request());
  }

  /** Before anything is held back, so that nobody waits for a batch that waits for peers. */
  private boolean waitsForPeers(
      Collection<BatchPart> parts, List<BatchStep> steps, CompletableFuture<BatchOutcome> reply) {
    List<String> all = parts.stream().map(part -> part.key().name()).distinct().toList();
    List<String> unrestored =
        all.stream().filter(name -> !names.get(name).restored).toList();
    if (unrestored.isEmpty()) {
      return false;
    }
    int mostAsked = scope.settings().limits().crdtsPerObject();
    if (names.asked() > 0 && names.asked() + unrestored.size() > mostAsked) {
      unrestored.forEach(names::forgetUnknown);
      refuse(
          reply,
          0,
          new Refused(
              Reason.BUSY,
              "",
              "too many operations are waiting for an initial fetch from peers; try again"));
    } else {
      beginAfter(all, unrestored, steps, reply);
    }
    return true;
  }

  /** What peers said of one name is not forgotten while they are asked about the others. */
  @SuppressWarnings("FutureReturnValueIgnored") // the batch has its own answer
  private void beginAfter(
      List<String> all,
      List<String> unrestored,
      List<BatchStep> steps,
      CompletableFuture<BatchOutcome> reply) {
    all.forEach(name -> names.get(name).batches++);
    CompletableFuture.allOf(
            unrestored.stream().map(names::restored).toArray(CompletableFuture[]::new))
        .thenRun(() -> {
          begin(steps, reply);
          for (String name : all) {
            names.get(name).batches--;
            names.forgetUnknown(name);
          }
        });
  }

  /** Looks for what can be told without asking the copies, so that what is refused starts none. */
  private boolean isRefused(Collection<BatchPart> parts, CompletableFuture<BatchOutcome> reply) {
    int starting = 0;
    for (BatchPart part : parts) {
      if (started(part.key()) == null && !part.areLooks()) {
        Optional<Refused> refused = object.refusal(part.key(), part.steps().get(0), starting++);
        if (refused.isPresent()) {
          refuse(reply, part.places().get(0), refused.get());
          return true;
        }
      }
    }
    return false;
  }

  private static void refuse(CompletableFuture<BatchOutcome> reply, int place, Refused refused) {
    reply.complete(new BatchOutcome.Refused(place, refused));
  }

  /** The copy where it has a core, as each has that has content. */
  private @Nullable CrdtHandle started(CrdtKey key) {
    CrdtHandle known = names.get(key.name()).handles.get(key.type());
    if (known != null && !known.isStarted() && known.hasContent()) {
      object.start(key, null);
    }
    return known != null && known.isStarted() ? known : null;
  }

  private List<StepResult> empty(BatchPart part) {
    CrdtHandle read = object.unwritten(part.key());
    StepResult each = read.slot().answersFor(part.key().type())
        ? new StepResult.State(read.published().shown())
        : StepResult.of(read.otherType());
    return Collections.nCopies(part.steps().size(), each);
  }
}
