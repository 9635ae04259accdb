package io.miso.sdk.remote;

import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.session.v1.BatchResults;
import io.miso.grpc.session.v1.DeleteName;
import io.miso.grpc.session.v1.DeleteObject;
import io.miso.grpc.session.v1.Delivery;
import io.miso.grpc.session.v1.IndexRequest;
import io.miso.grpc.session.v1.ListObject;
import io.miso.grpc.session.v1.ListObjects;
import io.miso.grpc.session.v1.ObjectList;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Page;
import io.miso.grpc.session.v1.Register;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Sync;
import io.miso.grpc.session.v1.Unregister;
import io.miso.sdk.ConnectionSettings;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.IndexInfo;
import io.miso.sdk.NodeInfo;
import io.miso.sdk.SyncResult;
import io.miso.sdk.SyncScope;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.QuerySpec;
import io.miso.sdk.remote.session.Call;
import io.miso.sdk.remote.session.Call.OperationCall;
import io.miso.sdk.remote.session.Call.RequestCall;
import io.miso.sdk.remote.session.OpResultCodec;
import io.miso.sdk.remote.session.OperationCodec;
import io.miso.sdk.remote.session.QueryCodec;
import io.miso.sdk.remote.session.WatchFeed;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A binding that translates each call to the session protocol and sends it over one session. Stages
 * complete on the session's thread.
 */
final class RemoteBinding implements Binding {

  private final ConnectionSettings settings;
  private final ClientSession session;
  private final Clock clock;

  private final OpResultCodec codec;
  private final AtomicLong watches = new AtomicLong();

  RemoteBinding(ConnectionSettings settings, ClientSession session, Clock clock) {
    this.settings = settings;
    this.session = session;
    this.clock = clock;
    this.codec = new OpResultCodec(session.endings);
  }

  @Override
  public String function() {
    return settings.function();
  }

  @Override
  public Duration callTimeout() {
    return settings
        .callTimeout()
        .plus(settings.session().whileAway().time())
        .plus(session.extraTime());
  }

  @Override
  public boolean findsVariants() {
    return session.findsVariants();
  }

  @Override
  public long nowMs() {
    return clock.millis();
  }

  @Override
  public void expectBlockingCall() {
    session.expectBlockingCall();
  }

  @Override
  public CompletionStage<OpResult> perform(CrdtRef crdt, Op op) {
    return perform(crdt, op, Function.identity());
  }

  /**
   * Returns the call itself only for a counter addition. Callers may keep a stage for a long time,
   * and other calls retain their request, which may be large.
   */
  @Override
  public <T extends @Nullable Object> CompletionStage<T> perform(
      CrdtRef crdt, Op op, Function<OpResult, T> answer) {
    return op instanceof Op.Add add
        ? handed(new OperationCall<>(session, codec, crdt, add.amount(), answer))
        : handed(call(crdt, OperationCodec.encode(op), null)).thenApply(answer);
  }

  private OperationCall<OpResult> call(
      CrdtRef crdt,
      Operation operation,
      OpResult.@Nullable Stage<io.miso.grpc.session.v1.Delivered> report) {
    return new OperationCall<>(session, codec, crdt, operation, report, Function.identity());
  }

  private <T extends @Nullable Object> CompletionStage<T> handed(Call<T> call) {
    session.hand(call);
    return call;
  }

  @Override
  public Delivered<OpResult> deliver(CrdtRef crdt, Op op, DeliveryTarget target) {
    Operation operation =
        OperationCodec.encode(op).toBuilder().setDelivery(delivery(target)).build();
    OpResult.Stage<io.miso.grpc.session.v1.Delivered> report = new OpResult.Stage<>(session);
    return new Delivered<>(
        handed(call(crdt, operation, report)), report.thenApply(RemoteBinding::result));
  }

  @Override
  public Delivered<List<OpResult>> deliver(
      String objectId, List<Part> parts, DeliveryTarget target) {
    Request.Builder request = OperationCodec.encode(objectId, parts);
    request.getBatchBuilder().setDelivery(delivery(target));
    CompletionStage<BatchResults> response =
        ask(request, true, target.timeout().plus(settings.callTimeout()), Response::getBatch);
    CompletionStage<List<OpResult>> results =
        response.thenApply(batch -> codec.decode(parts, batch));
    return new Delivered<>(
        results, results.thenCombine(response, (applied, batch) -> result(codec.report(batch))));
  }

  private static Delivery.Builder delivery(DeliveryTarget target) {
    return Delivery.newBuilder()
        .setScope(scope(target.scope()))
        .setNodes(target.nodes())
        .setTimeoutMs((int) target.timeout().toMillis());
  }

  private static io.miso.grpc.node.v1.SyncScope scope(SyncScope scope) {
    return switch (scope) {
      case SITE -> io.miso.grpc.node.v1.SyncScope.SYNC_SCOPE_SITE;
      case PARENT -> io.miso.grpc.node.v1.SyncScope.SYNC_SCOPE_PARENT;
      case ALL -> io.miso.grpc.node.v1.SyncScope.SYNC_SCOPE_ALL;
    };
  }

  @Override
  public CompletionStage<List<OpResult>> batch(String objectId, List<Part> parts) {
    return ask(
        OperationCodec.encode(objectId, parts),
        Binding.mayChange(parts),
        settings.callTimeout(),
        response -> codec.decode(parts, response.getBatch()));
  }

  @Override
  public Feed watch(Scope scope, Runnable ready) {
    WatchFeed feed =
        new WatchFeed(codec, watches.incrementAndGet(), scope, ready, session::unwatch);
    session.watch(feed);
    return feed;
  }

  @Override
  public CompletionStage<Boolean> delete(String objectId, String name) {
    return change(
        Request.newBuilder()
            .setDeleteName(DeleteName.newBuilder().setObjectId(objectId).setName(name)),
        Response::getDeleted);
  }

  @Override
  public CompletionStage<Integer> deleteObject(String objectId) {
    return change(
        Request.newBuilder().setDeleteObject(DeleteObject.newBuilder().setObjectId(objectId)),
        Response::getDeletedCount);
  }

  @Override
  public CompletionStage<List<CrdtEntry>> list(String objectId) {
    return ask(
        Request.newBuilder().setList(ListObject.newBuilder().setObjectId(objectId)),
        false,
        settings.callTimeout(),
        response -> entries(response.getList()));
  }

  @Override
  public CompletionStage<Listing<CrdtEntry>> names(String objectId, String prefix, String cursor) {
    return ask(
        Request.newBuilder()
            .setList(ListObject.newBuilder().setObjectId(objectId).setPage(page(prefix, cursor))),
        false,
        settings.callTimeout(),
        response ->
            new Listing<>(entries(response.getList()), response.getList().getNext()));
  }

  @Override
  public CompletionStage<Listing<String>> objects(String prefix, String cursor) {
    return ask(
        Request.newBuilder().setListObjects(ListObjects.newBuilder().setPage(page(prefix, cursor))),
        false,
        settings.callTimeout(),
        response -> new Listing<>(
            response.getObjectIds().getObjectIdsList(), response.getObjectIds().getNext()));
  }

  private static Page.Builder page(String prefix, String cursor) {
    return Page.newBuilder().setPrefix(prefix).setCursor(cursor).setLimit(Listing.SIZE);
  }

  private static List<CrdtEntry> entries(ObjectList list) {
    return list.getCrdtsList().stream()
        .map(entry -> new CrdtEntry(entry.getName(), entry.getType().name()))
        .toList();
  }

  @Override
  public CompletionStage<QuerySpec.Result> query(QuerySpec query) {
    return ask(
        Request.newBuilder().setQuery(QueryCodec.encode(query)),
        false,
        settings.callTimeout(),
        response -> QueryCodec.decode(response.getQueryPage()));
  }

  @Override
  public CompletionStage<List<IndexInfo>> indexes(
      QuerySpec.IndexAction action, String name, List<String> fields) {
    IndexRequest.Builder request = IndexRequest.newBuilder()
        .setAction(IndexRequest.Action.valueOf(action.name()))
        .setName(name)
        .addAllFields(fields);
    return ask(
        Request.newBuilder().setIndex(request),
        action != QuerySpec.IndexAction.LIST,
        settings.callTimeout(),
        response -> QueryCodec.decode(response.getIndexes()));
  }

  @Override
  public CompletionStage<SyncResult> sync(String objectId, SyncScope scope, Duration timeout) {
    Sync.Builder sync = Sync.newBuilder()
        .setObjectId(objectId)
        .setScope(scope(scope))
        .setTimeoutMs((int) timeout.toMillis());
    return ask(
        Request.newBuilder().setSync(sync),
        false,
        timeout.plus(settings.callTimeout()),
        response -> result(
            response.getSync().getAcknowledgedList(),
            response.getSync().getMissingList(),
            response.getSync().getUnreachableList()));
  }

  @Override
  public CompletionStage<Boolean> register() {
    return change(
        Request.newBuilder().setRegister(Register.getDefaultInstance()), Response::getRegistered);
  }

  @Override
  public CompletionStage<Boolean> unregister() {
    return change(
        Request.newBuilder().setUnregister(Unregister.getDefaultInstance()),
        Response::getUnregistered);
  }

  @Override
  public void close() {
    session.close();
  }

  private <T> CompletionStage<T> change(Request.Builder request, Function<Response, T> answer) {
    return ask(request, true, settings.callTimeout(), answer);
  }

  private <T> CompletionStage<T> ask(
      Request.Builder request, boolean changes, Duration timeout, Function<Response, T> answer) {
    return handed(new RequestCall<>(session, request.build(), changes, timeout, answer));
  }

  private static SyncResult result(io.miso.grpc.session.v1.Delivered report) {
    return result(
        report.getAcknowledgedList(), report.getMissingList(), report.getUnreachableList());
  }

  private static SyncResult result(
      List<NodeLabel> acknowledged, List<NodeLabel> missing, List<NodeLabel> unreachable) {
    return new SyncResult(nodes(acknowledged), nodes(missing), nodes(unreachable));
  }

  private static List<NodeInfo> nodes(List<NodeLabel> labels) {
    return labels.stream()
        .map(label -> new NodeInfo(label.getNodeId(), label.getName(), label.getAddress()))
        .toList();
  }
}
