package io.miso.node;

import io.miso.node.engine.Engine;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.Reply;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.operation.Update;
import io.miso.node.security.NotAllowedException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Applies one update to many CRDTs of an object, a window at a time. It is not atomic: some may be refused while others change. */
final class ObjectChange {
  /** Bounds the evicted replicas that are being loaded at the same time. */
  private static final int WINDOW = 1_000;

  private final Engine engine;
  private final Update update;
  private final @Nullable SessionRequest request;
  private final LongAdder operations;
  private CompletionStage<Void> lastCommit = CompletableFuture.completedStage(null);
  private boolean anyApplied;
  private @Nullable Refused refusal;
  private @Nullable Refused unsaved;

  /** @param request recorded with each change; null if no client will retry */
  ObjectChange(
      Engine engine, Update update, @Nullable SessionRequest request, LongAdder operations) {
    this.engine = engine;
    this.update = update;
    this.request = request;
    this.operations = operations;
  }

  /**
   * Completes once all CRDTs are changed, and fails if one was refused.
   *
   * @param inPart the message for the case that only some were changed
   */
  CompletionStage<Void> applyTo(List<CrdtKey> keys, String inPart) {
    return applyToWindow(keys).thenRun(() -> check(inPart));
  }

  /**
   * Like {@link #applyTo}, for the CRDTs under all names of an object. Call it on the engine's scanner.
   *
   * @param select returns the CRDTs to change under a name; runs on the scanner
   */
  CompletionStage<Void> applyTo(
      ObjectKey object, Function<String, List<CrdtKey>> select, String inPart) {
    Iterator<String> names = engine.table().scans().names(object);
    Optional<Refused> readOnly = engine.readOnlyRefusal(object);
    if (readOnly.isPresent() && names.hasNext()) {
      return CompletableFuture.failedStage(
          new NotAllowedException(readOnly.get().message()));
    }
    CompletableFuture<Void> all = new CompletableFuture<>();
    nextWindow(names, select, all);
    return all.thenRun(() -> check(inPart));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // a failure completes the given future
  private void nextWindow(
      Iterator<String> names, Function<String, List<CrdtKey>> select, CompletableFuture<Void> all) {
    List<CrdtKey> keys = new ArrayList<>();
    for (int i = 0; i < WINDOW && names.hasNext(); i++) {
      keys.addAll(select.apply(names.next()));
    }
    boolean isLast = !names.hasNext();
    applyToWindow(keys)
        .thenCompose(done -> isLast
            ? CompletableFuture.completedFuture(all.complete(null))
            : awaitPreviousCommit()
                .thenCompose(saved -> engine.scan(() -> {
                  nextWindow(names, select, all);
                  return true;
                })))
        .exceptionally(all::completeExceptionally);
  }

  /** Keeps the change one window ahead of the disk. Otherwise its unsaved replicas would fill the heap, and make all other writes wait. */
  private CompletionStage<Void> awaitPreviousCommit() {
    CompletionStage<Void> previous = lastCommit;
    lastCommit = engine.afterCommit();
    return previous;
  }

  private void check(String inPart) {
    // The disk may fail between two CRDTs. The result must not claim then that nothing changed.
    if (refusal != null) {
      if (anyApplied || unsaved != null) {
        throw new UnsavedException(inPart + ": " + refusal.message());
      }
      throw refusal.reason() == Outcome.Reason.NOT_ALLOWED
          ? new NotAllowedException(refusal.message())
          : new UnavailableException(refusal.message());
    }
    if (unsaved != null) {
      throw new UnsavedException(unsaved.message());
    }
  }

  private CompletionStage<Void> applyToWindow(List<CrdtKey> keys) {
    List<CompletableFuture<Outcome>> replies = new ArrayList<>();
    for (CrdtKey key : keys) {
      CompletableFuture<Outcome> reply = new CompletableFuture<>();
      operations.increment();
      replies.add(reply);
      engine.submit(key, new Operation.Apply(update, Deadline.NONE, request, Reply.to(reply)));
    }
    return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
        .thenRun(() -> replies.forEach(reply -> count(reply.join())));
  }

  private void count(Outcome outcome) {
    if (!(outcome instanceof Refused refused)) {
      anyApplied = true;
    } else if (refused.reason() == Reason.INTERNAL) {
      unsaved = refused;
    } else if (refusal == null) {
      refusal = refused;
    }
  }
}
