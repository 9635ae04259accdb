package io.miso.node;

import io.miso.node.actor.Life;
import io.miso.node.engine.replica.CrdtCommand.Operation;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** A change of several CRDTs of an object, each by itself: some may be refused where others are changed. */
final class ObjectChange {
  private final Life life;
  private final LongAdder operations;
  private final List<CompletableFuture<Outcome>> replies = new ArrayList<>();

  /** Nothing is changed yet. */
  ObjectChange(Life life, LongAdder operations) {
    this.life = life;
    this.operations = operations;
  }

  /** @param request with which it is recorded; null where nobody asks again */
  void add(CrdtKey crdt, Update update, @Nullable SessionRequest request) {
    CompletableFuture<Outcome> reply = new CompletableFuture<>();
    operations.increment();
    replies.add(reply);
    life.objects().submit(crdt, new Operation.Apply(update, Deadline.NONE, request, reply));
  }

  /**
   * Completes once all are changed, and fails where one is refused.
   *
   * @param inPart says that others are changed, and what to do
   */
  CompletionStage<Void> done(String inPart) {
    return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
        .thenAccept(done -> failure(inPart).ifPresent(failure -> {
          throw failure;
        }));
  }

  /** The disk may fail between one CRDT and the next: then the answer must not be that nothing was changed. */
  private Optional<RuntimeException> failure(String inPart) {
    List<Refused> refused = replies.stream()
        .map(CompletableFuture::join)
        .filter(Refused.class::isInstance)
        .map(Refused.class::cast)
        .toList();
    if (refused.isEmpty()) {
      return Optional.empty();
    }
    if (refused.stream().allMatch(each -> each.reason() == Reason.INTERNAL)) {
      return Optional.of(new UnsavedException(refused.get(0).message()));
    }
    String why = refused.stream()
        .filter(each -> each.reason() != Reason.INTERNAL)
        .map(Refused::message)
        .findFirst()
        .orElseThrow();
    boolean isInPart = refused.size() < replies.size()
        || refused.stream().anyMatch(each -> each.reason() == Reason.INTERNAL);
    return Optional.of(
        isInPart ? new UnsavedException(inPart + ": " + why) : new UnavailableException(why));
  }
}
