package io.miso.node.endpoint.service;

import io.miso.grpc.node.v1.CrdtEntry;
import io.miso.grpc.node.v1.DeleteObjectRequest;
import io.miso.grpc.node.v1.DeleteObjectResponse;
import io.miso.grpc.node.v1.ListObjectsRequest;
import io.miso.grpc.node.v1.ListObjectsResponse;
import io.miso.grpc.node.v1.ListRequest;
import io.miso.grpc.node.v1.ListResponse;
import io.miso.grpc.node.v1.NodeService;
import io.miso.grpc.node.v1.ObjectEntry;
import io.miso.grpc.node.v1.SetReplicationIntervalRequest;
import io.miso.grpc.node.v1.SetReplicationIntervalResponse;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.SyncRequest;
import io.miso.grpc.node.v1.SyncResponse;
import io.miso.node.codec.SyncCodec;
import io.miso.node.endpoint.call.CallDeadline;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SyncResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * What a node offers beyond the published services.
 *
 * @param defaultTimeout of a sync that names none
 */
record NodeEndpoint(NodeOperations operations, Requests requests, Duration defaultTimeout)
    implements NodeService {
  private static final int MOST_OBJECTS = 1000;

  @Override
  public CompletionStage<SyncResponse> sync(SyncRequest request) {
    long timeoutMs = Integer.toUnsignedLong(request.getTimeoutMs());
    if (timeoutMs > SyncResult.LONGEST_WAIT.toMillis()) {
      throw Statuses.invalid("timeout_ms", "must be at most " + SyncResult.LONGEST_WAIT.toMillis());
    }
    Duration timeout = timeoutMs == 0 ? defaultTimeout : Duration.ofMillis(timeoutMs);
    return operations
        .sync(requests.object(request.getObject()), timeout)
        .thenApply(SyncCodec::response);
  }

  @Override
  public CompletionStage<ListResponse> list(ListRequest request) {
    return operations.list(requests.object(request.getObject())).thenApply(keys -> {
      ListResponse.Builder response = ListResponse.newBuilder();
      keys.forEach(key -> response.addCrdts(
          CrdtEntry.newBuilder().setName(key.name()).setType(key.type().name())));
      return response.build();
    });
  }

  @Override
  public CompletionStage<ListObjectsResponse> listObjects(ListObjectsRequest request) {
    String function = requests.checked("function", request.getFunction());
    String defaultId = ObjectKey.defaultOf(function).objectId();
    List<Map.Entry<String, Integer>> objects =
        operations.objects(function, request.getAfter(), MOST_OBJECTS + 1);
    ListObjectsResponse.Builder response =
        ListObjectsResponse.newBuilder().setMore(objects.size() > MOST_OBJECTS);
    objects.stream()
        .limit(MOST_OBJECTS)
        .forEach(object -> response.addObjects(ObjectEntry.newBuilder()
            .setObjectId(object.getKey())
            .setCrdts(object.getValue())
            .setIsDefault(object.getKey().equals(defaultId))));
    return CompletableFuture.completedFuture(response.build());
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
    return operations.status();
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
