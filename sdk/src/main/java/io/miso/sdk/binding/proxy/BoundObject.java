package io.miso.sdk.binding.proxy;

import io.miso.sdk.Batch;
import io.miso.sdk.CrdtChange;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Delivery;
import io.miso.sdk.Lock;
import io.miso.sdk.Names;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.Paged;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.SyncResult;
import io.miso.sdk.SyncScope;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.proxy.Place.Way;
import io.miso.sdk.binding.watch.Told;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The proxy of an object, with the operations that apply to the whole object. */
final class BoundObject extends BoundCrdts.OfObject implements StatefulObject {

  /** The types that can expire, by their names in a listing. A newer node may list others. */
  private static final Map<String, CrdtKind> EXPIRING = Arrays.stream(CrdtKind.values())
      .filter(kind -> !kind.has(CrdtKind.Trait.NO_EXPIRY))
      .collect(Collectors.toUnmodifiableMap(CrdtKind::name, kind -> kind));

  BoundObject(Way way, String id) {
    super(way, id);
  }

  @Override
  public String function() {
    return way.binding.function();
  }

  @Override
  public String id() {
    return objectId;
  }

  @Override
  public boolean deleteCrdt(String name) {
    return way.write(deleteCrdtAsync(name));
  }

  @Override
  public CompletionStage<Boolean> deleteCrdtAsync(String name) {
    Names.require(CrdtRef.NAME, name);
    return way.order.next(() -> way.binding.delete(objectId, name));
  }

  @Override
  public int delete() {
    return way.write(deleteAsync());
  }

  @Override
  public CompletionStage<Integer> deleteAsync() {
    return way.order.next(() -> way.binding.deleteObject(objectId));
  }

  @Override
  public List<CrdtEntry> list() {
    return way.read(listAsync());
  }

  @Override
  public CompletionStage<List<CrdtEntry>> listAsync() {
    return way.order.next(() -> way.binding.list(objectId));
  }

  @Override
  public Paged<CrdtEntry> scanNames(String prefix) {
    Names.requireWellFormed("prefix", prefix);
    return PageIterator.listing(way, cursor -> way.binding.names(objectId, prefix, cursor));
  }

  @Override
  public boolean registerServerlessFunction() {
    return way.write(registerServerlessFunctionAsync());
  }

  @Override
  public CompletionStage<Boolean> registerServerlessFunctionAsync() {
    return way.order.next(way.binding::register);
  }

  @Override
  public boolean unregisterServerlessFunction() {
    return way.write(unregisterServerlessFunctionAsync());
  }

  @Override
  public CompletionStage<Boolean> unregisterServerlessFunctionAsync() {
    return way.order.next(way.binding::unregister);
  }

  @Override
  public SyncResult sync(Duration timeout) {
    return sync(SyncScope.SITE, timeout);
  }

  @Override
  public CompletionStage<SyncResult> syncAsync(Duration timeout) {
    return syncAsync(SyncScope.SITE, timeout);
  }

  @Override
  public SyncResult sync(SyncScope scope, Duration timeout) {
    return way.read(syncAsync(scope, timeout), timeout);
  }

  @Override
  public CompletionStage<SyncResult> syncAsync(SyncScope scope, Duration timeout) {
    Objects.requireNonNull(scope, "scope");
    Arguments.timeout(timeout);
    return way.order.next(() -> way.binding.sync(objectId, scope, timeout));
  }

  @Override
  public Lock getLock(String name) {
    Names.require(CrdtRef.NAME, name);
    return BoundLock.of(way, objectId, name);
  }

  @Override
  public Batch batch() {
    return view().batch();
  }

  @Override
  public Watch watch(Watcher<? super CrdtChange> watcher) {
    return watch("", watcher);
  }

  @Override
  public Watch watch(String prefix, Watcher<? super CrdtChange> watcher) {
    Names.requireWellFormed("prefix", prefix);
    return way.watch(new Binding.Scope.Prefix(objectId, prefix), new Contents(watcher));
  }

  @Override
  public Delivery delivery(Duration timeout) {
    return view().delivery(timeout);
  }

  @Override
  public Delivery delivery(int nodes, Duration timeout) {
    return view().delivery(nodes, timeout);
  }

  @Override
  public Delivery delivery(SyncScope scope, Duration timeout) {
    return view().delivery(scope, timeout);
  }

  @Override
  public Delivery delivery(SyncScope scope, int nodes, Duration timeout) {
    return view().delivery(scope, nodes, timeout);
  }

  @Override
  public ObjectCrdts lasting(Duration time) {
    return view().withTtl(time);
  }

  private BoundView view() {
    return new BoundView(way, objectId);
  }

  @Override
  public int expireAfter(Duration time) {
    return way.write(expireAfterAsync(time));
  }

  @Override
  public CompletionStage<Integer> expireAfterAsync(Duration time) {
    return expire(Placed.after(time));
  }

  @Override
  public int expireAt(Instant moment) {
    return way.write(expireAtAsync(moment));
  }

  @Override
  public CompletionStage<Integer> expireAtAsync(Instant moment) {
    return expire(Placed.at(moment));
  }

  @Override
  public int persist() {
    return way.write(persistAsync());
  }

  @Override
  public CompletionStage<Integer> persistAsync() {
    return expire(new Op.Expire(0, 0));
  }

  @Override
  public Optional<Instant> expiresAt() {
    return way.read(expiresAtAsync());
  }

  @Override
  public CompletionStage<Optional<Instant>> expiresAtAsync() {
    Op end = new Op.Read(List.of(), new Op.What.End());
    return listForExpiry()
        .thenCompose(crdts -> ofExpiring(crdts, end).thenApply(answers -> {
          LongSummaryStatistics endsMs =
              answers.stream().mapToLong(OpResult::count).summaryStatistics();
          boolean stays = crdts.isEmpty() || answers.size() < crdts.size() || endsMs.getMin() == 0;
          return stays ? Optional.empty() : Optional.of(Instant.ofEpochMilli(endsMs.getMax()));
        }));
  }

  private CompletionStage<Integer> expire(Op.Expire end) {
    return listForExpiry().thenCompose(crdts -> ofExpiring(crdts, end)).thenApply(answers ->
        (int) answers.stream().filter(OpResult::flag).count());
  }

  private CompletionStage<List<CrdtEntry>> listForExpiry() {
    return listAsync()
        .thenApply(crdts ->
            crdts.stream().filter(crdt -> !Condition.keepsOwnTtl(crdt.name())).toList());
  }

  /** Performs the operation concurrently on all listed CRDTs that can expire. */
  private CompletionStage<List<OpResult>> ofExpiring(List<CrdtEntry> crdts, Op op) {
    CompletionStage<List<OpResult>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (CrdtEntry crdt : crdts) {
      @Nullable CrdtKind kind = EXPIRING.get(crdt.type());
      if (kind != null) {
        all = all.thenCombine(
            way.perform(new CrdtRef(objectId, crdt.name(), kind), op, Function.identity()),
            (answers, answer) -> {
              answers.add(answer);
              return answers;
            });
      }
    }
    return all;
  }

  /** Notifies a watcher of this object's CRDTs, and keeps the last value of each. */
  private final class Contents extends Told<CrdtChange> {

    private final Map<CrdtRef, OpResult> last = new HashMap<>();

    Contents(Watcher<? super CrdtChange> watcher) {
      super(List.of(), watcher);
    }

    @Override
    protected void changed(CrdtRef crdt, @Nullable OpResult value) {
      OpResult before = value == null ? last.remove(crdt) : last.put(crdt, value);
      if (value == null ? before != null : !value.isUnchangedFrom(before)) {
        watcher.changed(new BoundChange(Place.of(way, crdt), value));
      }
    }
  }
}
