package io.miso.node.endpoint.service;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.CrdtEntry;
import io.miso.grpc.node.v1.DeleteObjectRequest;
import io.miso.grpc.node.v1.DeleteObjectResponse;
import io.miso.grpc.node.v1.ListObjectsRequest;
import io.miso.grpc.node.v1.ListObjectsResponse;
import io.miso.grpc.node.v1.ListRequest;
import io.miso.grpc.node.v1.ListResponse;
import io.miso.grpc.node.v1.NodeService;
import io.miso.grpc.node.v1.ObjectEntry;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.ResetVotersRequest;
import io.miso.grpc.node.v1.ResetVotersResponse;
import io.miso.grpc.node.v1.SetAsideRequest;
import io.miso.grpc.node.v1.SetAsideResponse;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.grpc.node.v1.SetReplicationIntervalRequest;
import io.miso.grpc.node.v1.SetReplicationIntervalResponse;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.SyncRequest;
import io.miso.grpc.node.v1.SyncResponse;
import io.miso.grpc.node.v1.TriggerRequest;
import io.miso.grpc.node.v1.TriggerResponse;
import io.miso.grpc.node.v1.VerifyRequest;
import io.miso.grpc.node.v1.VerifyResponse;
import io.miso.node.codec.SyncCodec;
import io.miso.node.endpoint.call.CallDeadline;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The node's operations that the legacy services lack.
 *
 * @param ofCaller the caller's operations, for a call that continues on another thread
 * @param defaultTimeout the timeout of a sync request that specifies none
 */
record NodeEndpoint(
    NodeOperations operations,
    Supplier<NodeOperations> ofCaller,
    Requests requests,
    Duration defaultTimeout)
    implements NodeService {
  private static final int MOST_OBJECTS = 1000;

  @Override
  public CompletionStage<SyncResponse> sync(SyncRequest request) {
    long timeoutMs = Integer.toUnsignedLong(request.getTimeoutMs());
    if (timeoutMs > SyncResult.LONGEST_WAIT.toMillis()) {
      throw Statuses.invalid("timeout_ms", "must be at most " + SyncResult.LONGEST_WAIT.toMillis());
    }
    Duration timeout = timeoutMs == 0 ? defaultTimeout : Duration.ofMillis(timeoutMs);
    SyncScope scope = SyncCodec.scope(request.getScope())
        .orElseThrow(() -> Statuses.invalid("scope", SyncCodec.UNKNOWN_SCOPE));
    return operations
        .sync(requests.object(request.getObject()), scope, timeout)
        .thenApply(result -> SyncCodec.response(result, request.getScope()));
  }

  @Override
  public CompletionStage<ListResponse> list(ListRequest request) {
    ObjectKey object = requests.object(request.getObject());
    if (Integer.toUnsignedLong(request.getLimit()) > NamePage.MAX_SIZE) {
      throw Statuses.invalid("limit", "must be at most " + NamePage.MAX_SIZE);
    }
    if (request.getLimit() == 0 && !request.getAfter().isEmpty()) {
      throw Statuses.invalid("after", "requires a limit");
    }
    if (request.getNamesCount() > (request.getLimit() == 0 ? NamePage.MAX_SIZE : 0)) {
      throw Statuses.invalid(
          "names",
          "must be at most " + NamePage.MAX_SIZE + ", and cannot be combined with a limit");
    }
    NodeOperations permitted = ofCaller.get();
    if (request.getLimit() > 0) {
      return permitted
          .names(object, "", request.getAfter(), request.getLimit())
          .thenCompose(page -> listed(permitted, request, page.crdts())
              .thenApply(response -> withPaging(response, page)));
    }
    return (request.getNamesCount() == 0
            ? permitted.list(object)
            : find(permitted, object, request))
        .thenCompose(keys -> listed(permitted, request, keys))
        .thenApply(ListResponse.Builder::build);
  }

  /** Adds what only a page has: its cursor and its hidden values. */
  private static ListResponse withPaging(ListResponse.Builder response, NamePage page) {
    Map<String, List<CrdtKey>> hidden =
        page.hidden().stream().collect(Collectors.groupingBy(CrdtKey::name));
    for (CrdtEntry.Builder entry : response.getCrdtsBuilderList()) {
      for (CrdtKey key : hidden.getOrDefault(entry.getName(), List.of())) {
        entry.addHiddenTypes(key.type().name());
      }
    }
    return response.setNext(page.next().orElse("")).build();
  }

  /** Looks up one name after the other. A name is the first of all that start with it. */
  private CompletionStage<List<CrdtKey>> find(
      NodeOperations permitted, ObjectKey object, ListRequest request) {
    List<CrdtKey> found = new ArrayList<>();
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (String name :
        request.getNamesList().stream().filter(requests::isValidName).toList()) {
      done = done.thenCompose(previous -> request.getFetchesOnlyNames()
              ? permitted.find(object, name)
              : permitted.names(object, name, "", 1).thenApply(page -> page.find(name)))
          .thenAccept(key -> key.ifPresent(found::add));
    }
    return done.thenApply(all -> found);
  }

  private static CompletionStage<ListResponse.Builder> listed(
      NodeOperations permitted, ListRequest request, List<CrdtKey> keys) {
    ListResponse.Builder response = ListResponse.newBuilder();
    keys.forEach(key -> response.addCrdts(
        CrdtEntry.newBuilder().setName(key.name()).setType(key.type().name())));
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (int i = 0; request.getWithSpreading() && i < keys.size(); i++) {
      CrdtKey key = keys.get(i);
      if (key.type() == CrdtType.BOUNDED_COUNTER) {
        CrdtEntry.Builder entry = response.getCrdtsBuilder(i);
        done = done.thenCompose(previous -> permitted.read(key, Deadline.NONE))
            .thenAccept(outcome -> entry.setSpreadsContinuously(outcome instanceof Outcome.Done read
                && ((BoundedCounter) read.state()).isSpreading()));
      }
    }
    return done.thenApply(all -> response);
  }

  @Override
  public CompletionStage<ListObjectsResponse> listObjects(ListObjectsRequest request) {
    String function = requests.checked("function", request.getFunction());
    String defaultId = ObjectKey.defaultOf(function).objectId();
    return operations
        .objectSizes(function, request.getAfter(), MOST_OBJECTS + 1)
        .thenApply(objects -> page(objects, defaultId));
  }

  private static ListObjectsResponse page(
      List<Map.Entry<String, Integer>> objects, String defaultId) {
    ListObjectsResponse.Builder response =
        ListObjectsResponse.newBuilder().setMore(objects.size() > MOST_OBJECTS);
    objects.stream()
        .limit(MOST_OBJECTS)
        .forEach(object -> response.addObjects(ObjectEntry.newBuilder()
            .setObjectId(object.getKey())
            .setCrdts(object.getValue())
            .setIsDefault(object.getKey().equals(defaultId))));
    return response.build();
  }

  @Override
  public CompletionStage<DeleteObjectResponse> deleteObject(DeleteObjectRequest request) {
    return operations
        .deleteObject(requests.object(request.getObject()), CallDeadline.current())
        .thenApply(
            deleted -> DeleteObjectResponse.newBuilder().setDeleted(deleted).build());
  }

  @Override
  public CompletionStage<SetReplicationIntervalResponse> setReplicationInterval(
      SetReplicationIntervalRequest request) {
    String function = requests.checked("function", request.getFunction());
    @Nullable Duration interval = interval(request);
    CompletionStage<Void> set = request.hasCrdt()
        ? operations.setReplicationInterval(requests.crdt(function, request.getCrdt()), interval)
        : operations.setReplicationInterval(function, interval);
    return set.thenApply(done -> SetReplicationIntervalResponse.getDefaultInstance());
  }

  @Override
  public CompletionStage<StatusResponse> status(StatusRequest request) {
    return request.getActors()
        ? operations
            .status()
            .thenCombine(
                operations.actors(),
                (status, actors) -> status.toBuilder().setActors(actors).build())
        : operations.status();
  }

  @Override
  public CompletionStage<SetAsideResponse> setAside(SetAsideRequest request) {
    return operations.setAside(request);
  }

  @Override
  public CompletionStage<PrimaryStatus> setPrimary(SetPrimaryRequest request) {
    requireTimeout(request.getTimeoutMs());
    var unused = requests.checked("function", request.getFunction());
    return operations.setPrimary(request);
  }

  @Override
  public CompletionStage<TriggerResponse> trigger(TriggerRequest request) {
    return operations.trigger(request).exceptionallyCompose(failure -> {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (cause instanceof IllegalArgumentException) {
        throw Statuses.invalid("trigger", String.valueOf(cause.getMessage()));
      }
      if (cause instanceof IllegalStateException) {
        throw Statuses.notThisKind(String.valueOf(cause.getMessage()));
      }
      return CompletableFuture.failedStage(failure);
    });
  }

  @Override
  public CompletionStage<ResetVotersResponse> resetVoters(ResetVotersRequest request) {
    return operations.resetVoters().thenApply(begun -> ResetVotersResponse.getDefaultInstance());
  }

  @Override
  public CompletionStage<VerifyResponse> verify(VerifyRequest request) {
    requireTimeout(request.getTimeoutMs());
    String function = request.getFunction();
    return operations.verify(
        function.isEmpty() ? "" : requests.checked("function", function),
        Duration.ofMillis(request.getTimeoutMs()));
  }

  private static void requireTimeout(int timeoutMs) {
    long maxMs = SyncResult.LONGEST_WAIT.toMillis();
    if (timeoutMs < 1 || timeoutMs > maxMs) {
      throw Statuses.invalid("timeout_ms", "must be from 1 to " + maxMs);
    }
  }

  private static @Nullable Duration interval(SetReplicationIntervalRequest request) {
    long intervalMs = Integer.toUnsignedLong(request.getIntervalMs());
    if (intervalMs > ReplicationIntervals.LONGEST.toMillis()) {
      throw Statuses.invalid(
          "interval_ms", "must be at most " + ReplicationIntervals.LONGEST.toMillis());
    }
    return request.hasIntervalMs() ? Duration.ofMillis(intervalMs) : null;
  }
}
