package io.miso.node.session;

import io.miso.grpc.session.v1.Delivery;
import io.miso.grpc.session.v1.IndexRequest;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Sync;
import io.miso.node.codec.SyncCodec;
import io.miso.node.function.OpenClients;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.SyncScope;
import io.miso.node.session.Session.Reply;
import io.miso.node.session.frame.Failures;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.SessionFault.FieldFault;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.session.frame.StepCodec.KeyCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Executes the client requests that involve more than one CRDT. */
final class ObjectRequests {
  private final Sessions sessions;
  private final OpenClients.Instance instance;
  private final Session session;
  private final KeyCodec keys;
  private final FrameRoom room;
  private final NodeOperations node;
  private final Listings listings;

  /**
   * Creates the handler for one session.
   *
   * @param node the node's operations, as permitted to the session's caller
   */
  ObjectRequests(
      Sessions sessions, NodeOperations node, Session session, KeyCodec keys, FrameRoom room) {
    this.sessions = sessions;
    this.instance = session.instance();
    this.session = session;
    this.keys = keys;
    this.room = room;
    this.node = node;
    this.listings = new Listings(node, keys, room);
  }

  /**
   * Returns true if the request changes nothing, so that it can be repeated instead of storing its
   * response.
   */
  static boolean isRead(Request request) {
    return switch (request.getKindCase()) {
      case LIST, LIST_OBJECTS, SYNC, QUERY -> true;
      case INDEX -> request.getIndex().getAction() == IndexRequest.Action.LIST;
      case BATCH -> BatchRequest.isRead(request.getBatch());
      default -> false;
    };
  }

  /** One request, for as long as the session records it. */
  private final class Asked implements Session.Work {
    private final Consumer<Reply> reply;
    private Runnable forget = () -> {};

    private Asked(Consumer<Reply> reply) {
      this.reply = reply;
    }

    @Override
    public void begin(Request request) {
      perform(request, this).thenAccept(reply);
    }

    @Override
    public void confirmed() {
      forget.run();
    }

    /**
     * Returns the record to store with the request's changes, or null if no record would survive a
     * restart.
     *
     * @param name the CRDT's name, or empty for the whole object
     */
    private @Nullable SessionRequest recorded(Request request, ObjectKey object, String name) {
      if (!sessions.recordsOnDisk(session)) {
        return null;
      }
      SessionRequest recorded =
          new SessionRequest(session.id(), request.getNumber(), request.getConfirmed());
      forget = () -> node.confirmed(object, name, recorded);
      return recorded;
    }
  }

  /**
   * Returns the work that executes one request.
   *
   * @param reply receives the response, which carries the request's number
   */
  Session.Work answeredBy(Consumer<Reply> reply) {
    return new Asked(reply);
  }

  private CompletionStage<Reply> perform(Request request, Asked asked) {
    CompletionStage<Reply> reply;
    try {
      reply = request.hasBatch()
          ? batch(request, asked)
          : answer(request, asked).thenApply(answer -> reply(request, answer));
    } catch (FieldFault fault) {
      reply = refused(fault.refused()).thenApply(refusal -> reply(request, refusal));
    }
    return reply.exceptionally(failure -> reply(
        request,
        Response.newBuilder()
            .setRefusal(ResultCodec.refusal(Failures.refused(failure))
                .setApplied(Failures.isApplied(failure)))));
  }

  private static Reply reply(Request request, Response.Builder answer) {
    return Reply.of(answer.setNumber(request.getNumber()).build());
  }

  private CompletionStage<Response.Builder> answer(Request request, Asked asked) {
    return switch (request.getKindCase()) {
      case LIST ->
        listings
            .names(request.getList())
            .thenApply(list -> Response.newBuilder().setList(list));
      case LIST_OBJECTS ->
        listings
            .objects(request.getListObjects().getPage())
            .thenApply(ids -> Response.newBuilder().setObjectIds(ids));
      case DELETE_NAME ->
        delete(
                request,
                asked,
                keys.object(request.getDeleteName().getObjectId()),
                keys.checked("name", request.getDeleteName().getName()))
            .thenApply(deleted -> Response.newBuilder().setDeleted(deleted > 0));
      case DELETE_OBJECT ->
        delete(request, asked, keys.object(request.getDeleteObject().getObjectId()), "")
            .thenApply(deleted -> Response.newBuilder().setDeletedCount(deleted));
      case SYNC -> sync(request.getSync());
      case QUERY ->
        new QueryRequests(node, keys)
            .query(request.getQuery())
            .thenApply(page -> Response.newBuilder().setQueryPage(page));
      case INDEX ->
        new QueryRequests(node, keys)
            .indexes(request.getIndex())
            .thenApply(indexes -> Response.newBuilder().setIndexes(indexes));
      case REGISTER ->
        sessions
            .clients()
            .register(instance)
            .thenApply(isNew -> Response.newBuilder().setRegistered(isNew));
      case UNREGISTER ->
        sessions
            .clients()
            .unregister(instance)
            .thenApply(known -> Response.newBuilder().setUnregistered(known));
      default -> refused(new Refused(Reason.INVALID, "kind", "unknown kind of request"));
    };
  }

  private CompletionStage<Integer> delete(
      Request request, Asked asked, ObjectKey object, String name) {
    return node.delete(object, name, asked.recorded(request, object, name));
  }

  private CompletionStage<Reply> batch(Request request, Asked asked) {
    BatchRequest batch = new BatchRequest(
        request.getBatch(), keys, sessions.limits().getUnanswered(), room.mostBytes());
    List<BatchStep> steps = new ArrayList<>(batch.steps());
    for (int i = 0; i < steps.size(); i++) {
      BatchStep step = steps.get(i);
      if (step.step().mayChange()) {
        steps.set(
            i,
            new BatchStep(
                step.key(),
                step.step(),
                asked.recorded(request, batch.object(), step.key().name())));
        break;
      }
    }
    return node.batch(batch.object(), steps).thenCompose(outcome -> {
      if (!request.getBatch().hasDelivery() || outcome instanceof BatchOutcome.Refused) {
        return CompletableFuture.completedFuture(
            batch.reply(request.getNumber(), outcome, null, room));
      }
      Delivery delivery = request.getBatch().getDelivery();
      return node.deliverAll(
              batch.deliveredKeys(),
              Deliveries.scope(delivery),
              StepCodec.unsigned(delivery.getNodes()),
              Deliveries.timeout(delivery))
          .handle(Deliveries::report)
          .thenApply(report -> batch.reply(request.getNumber(), outcome, report, room));
    });
  }

  private CompletionStage<Response.Builder> sync(Sync sync) {
    long timeoutMs = Integer.toUnsignedLong(sync.getTimeoutMs());
    if (timeoutMs < 1 || timeoutMs > StepCodec.LONGEST_WAIT_MS) {
      return refused(new Refused(
          Reason.INVALID,
          "timeout_ms",
          "must be from 1 to " + StepCodec.LONGEST_WAIT_MS + ", not " + timeoutMs));
    }
    SyncScope scope = SyncCodec.scope(sync.getScope())
        .orElseThrow(() -> new FieldFault("scope", SyncCodec.UNKNOWN_SCOPE));
    return node.sync(keys.object(sync.getObjectId()), scope, Duration.ofMillis(timeoutMs))
        .thenApply(
            result -> Response.newBuilder().setSync(SyncCodec.response(result, sync.getScope())));
  }

  private static CompletionStage<Response.Builder> refused(Refused refused) {
    Refusal.Builder refusal = ResultCodec.refusal(refused);
    return CompletableFuture.completedFuture(Response.newBuilder().setRefusal(refusal));
  }
}
