package io.miso.node.endpoint.service;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Field;
import io.miso.grpc.node.v1.ExpireObjectRequest;
import io.miso.grpc.node.v1.ExpireObjectResponse;
import io.miso.grpc.node.v1.ExpireRequest;
import io.miso.grpc.node.v1.ExpireResponse;
import io.miso.grpc.node.v1.ExpiryService;
import io.miso.grpc.node.v1.GetEndRequest;
import io.miso.grpc.node.v1.GetEndResponse;
import io.miso.grpc.node.v1.GetObjectEndRequest;
import io.miso.node.endpoint.call.CallDeadline;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.engine.types.Views;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The service that sets and reads expiry times.
 *
 * @param ofCaller the caller's operations, for a call that continues on another thread
 */
record ExpiryEndpoint(CrdtCalls crdts, Requests requests, Supplier<NodeOperations> ofCaller)
    implements ExpiryService {

  private static final int PAGE = 1_000;
  private static final GetEndResponse STAYS =
      GetEndResponse.newBuilder().setFound(true).build();

  @Override
  public CompletionStage<ExpireResponse> expire(ExpireRequest request) {
    CrdtKey key = requests.crdt(request.getFunction(), request.getCrdt());
    if (key.type() == CrdtType.BOUNDED_COUNTER) {
      throw Statuses.invalid("crdt.type", "a BoundedCounter cannot have a TTL");
    }
    Update.Expire end =
        end(request.hasAfterMs(), request.getAfterMs(), request.hasAtMs(), request.getAtMs());
    @Nullable Field field = request.hasField() ? requests.field(key, request.getField()) : null;
    Function<Crdt<?>, Boolean> exists = state -> exists(meant(state, field));
    // Reads first, because an expiry time in the past leaves nothing to read. Both operations start
    // here, because only this thread knows the caller.
    CompletionStage<Boolean> before = crdts.read(key, exists);
    return crdts
        .update(key, field == null ? end : new Update.MapUpdate(field, end), exists)
        .thenCombine(
            before,
            (isThere, wasThere) ->
                ExpireResponse.newBuilder().setFound(isThere || wasThere).build());
  }

  @Override
  public CompletionStage<ExpireObjectResponse> expireObject(ExpireObjectRequest request) {
    ObjectKey object = requests.object(request.getObject());
    Update.Expire end =
        end(request.hasAfterMs(), request.getAfterMs(), request.hasAtMs(), request.getAtMs());
    return crdts
        .operations()
        .expireObject(object, end, CallDeadline.current())
        .thenApply(count -> ExpireObjectResponse.newBuilder().setCrdts(count).build());
  }

  @Override
  public CompletionStage<GetEndResponse> getEnd(GetEndRequest request) {
    CrdtKey key = requests.crdt(request.getFunction(), request.getCrdt());
    @Nullable Field field = request.hasField() ? requests.field(key, request.getField()) : null;
    return crdts.read(key, state -> endOf(meant(state, field)));
  }

  /** Reads the CRDTs in sequence, and stops at the first that has no expiry time. */
  @Override
  public CompletionStage<GetEndResponse> getObjectEnd(GetObjectEndRequest request) {
    ObjectKey object = requests.object(request.getObject());
    CrdtCalls calls = new CrdtCalls(ofCaller.get(), requests);
    Deadline deadline = CallDeadline.current();
    CompletableFuture<GetEndResponse> reply = new CompletableFuture<>();
    readEnds(calls, object, "", deadline, GetEndResponse.getDefaultInstance(), reply);
    return reply;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // a failure completes the reply
  private static void readEnds(
      CrdtCalls calls,
      ObjectKey object,
      String cursor,
      Deadline deadline,
      GetEndResponse before,
      CompletableFuture<GetEndResponse> reply) {
    calls
        .operations()
        .names(object, "", cursor, PAGE)
        .thenCompose(page -> {
          CompletionStage<GetEndResponse> all = CompletableFuture.completedFuture(before);
          for (CrdtKey key : page.crdts()) {
            all = all.thenCompose(latest -> latest.equals(STAYS)
                ? CompletableFuture.completedFuture(latest)
                : calls.read(key, deadline, state -> later(latest, endOf(state))));
          }
          return all.thenAccept(latest -> {
            if (latest.equals(STAYS) || page.next().isEmpty()) {
              reply.complete(latest);
            } else {
              readEnds(calls, object, page.next().get(), deadline, latest, reply);
            }
          });
        })
        .exceptionally(failure -> {
          reply.completeExceptionally(failure);
          return null;
        });
  }

  private static GetEndResponse later(GetEndResponse latest, GetEndResponse next) {
    return next.equals(STAYS) || next.getAtMs() > latest.getAtMs() ? next : latest;
  }

  private static Crdt<?> meant(Crdt<?> state, @Nullable Field field) {
    return field == null
        ? state
        : Objects.requireNonNullElse(Views.field(state, field), field.type().empty());
  }

  /** An empty CRDT exists for as long as it keeps its deadline. */
  private static boolean exists(Crdt<?> state) {
    return state.isLive() || state.endMs() != Deadlines.NEVER;
  }

  private static GetEndResponse endOf(Crdt<?> state) {
    GetEndResponse.Builder response = GetEndResponse.newBuilder().setFound(exists(state));
    long endMs = state.endMs();
    return (endMs == Deadlines.NEVER ? response : response.setAtMs(endMs)).build();
  }

  private static Update.Expire end(boolean isFromNow, long afterMs, boolean isMoment, long atMs) {
    if (isFromNow) {
      return new Update.Expire(positive("after_ms", afterMs), true);
    }
    return new Update.Expire(isMoment ? positive("at_ms", atMs) : Deadlines.NEVER, false);
  }

  private static long positive(String field, long ms) {
    if (ms <= 0) {
      throw Statuses.invalid(field, "must be from 1 to 2^63 - 1, not " + Long.toUnsignedString(ms));
    }
    return ms;
  }
}
