package io.miso.node.actor;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import io.miso.grpc.node.v1.ActorStatus;
import io.miso.node.identity.NodeClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Lists the live actors of a node, by asking each for its children. Thread-safe. */
final class ActorTree {
  /** With the longest subjects, the result still fits the default limit of a gRPC client. */
  private static final int MAX_ACTORS = 5_000;

  private static final int MAX_SUBJECT_CHARS = 120;

  /** A worker may be in a long scan, and an idle object may stop before it gets the question. */
  private static final long TIMEOUT_MS = 1_000;

  /** The question, which every actor of a node answers beside its own protocol. */
  record Describe(CompletableFuture<Description> reply)
      implements NodeGuardian.Command, DeadLetterSuppression {

    void answer(ActorContext<?> context, Behavior<?> behavior, String subject) {
      int chars = Math.min(MAX_SUBJECT_CHARS, subject.codePointCount(0, subject.length()));
      reply.complete(new Description(
          ActorStatus.newBuilder()
              .setName(context.getSelf().path().name())
              .setBehavior(behavior.getClass().getSimpleName())
              .setSubject(subject.substring(0, subject.offsetByCodePoints(0, chars))),
          context.getChildren()));
    }
  }

  record Description(ActorStatus.Builder actor, List<ActorRef<Void>> children) {}

  private final NodeClock clock;
  private final AtomicInteger places = new AtomicInteger(MAX_ACTORS - 1);

  ActorTree(NodeClock clock) {
    this.clock = clock;
  }

  CompletableFuture<ActorStatus> describe(String name, Consumer<Describe> actor) {
    CompletableFuture<Description> reply = new CompletableFuture<>();
    CompletableFuture<Void> timer = clock.after(
        TIMEOUT_MS,
        () -> reply.complete(new Description(ActorStatus.newBuilder().setName(name), List.of())));
    actor.accept(new Describe(reply));
    return reply.thenCompose(description -> {
      timer.cancel(false);
      return withChildren(description);
    });
  }

  private CompletableFuture<ActorStatus> withChildren(Description parent) {
    List<CompletableFuture<ActorStatus>> children = parent.children().stream()
        .takeWhile(child -> places.getAndDecrement() > 0)
        .map(child -> describe(child.path().name(), child.unsafeUpcast()::tell))
        .toList();
    return CompletableFuture.allOf(children.toArray(CompletableFuture[]::new))
        .thenApply(all -> parent
            .actor()
            .addAllChildren(children.stream().map(CompletableFuture::join).toList())
            .setOmittedChildren(parent.children().size() - children.size())
            .build());
  }
}
