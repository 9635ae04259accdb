package io.miso.sdk.binding.proxy;

import io.miso.sdk.Batch;
import io.miso.sdk.BatchDelivery;
import io.miso.sdk.Conditional;
import io.miso.sdk.CrdtFlag;
import io.miso.sdk.CrdtList;
import io.miso.sdk.CrdtLog;
import io.miso.sdk.CrdtSortedSet;
import io.miso.sdk.DeliveryReport;
import io.miso.sdk.Document;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Lease;
import io.miso.sdk.MisoException;
import io.miso.sdk.Names;
import io.miso.sdk.ORMap;
import io.miso.sdk.SingleValueRegister;
import io.miso.sdk.SyncScope;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Binding.DeliveryTarget;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.proxy.Place.Way;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The proxies of an object with any combination of a TTL, a batch and a delivery. Each interface
 * exposes the methods that its combination allows.
 */
final class BoundView extends BoundCrdts.OfObject implements BatchDelivery {

  private final Way direct;
  private final Op.@Nullable Expire ttl;
  private final @Nullable Gathering batch;
  private final @Nullable Delivering delivery;

  /** Creates a view with none of the three. */
  BoundView(Way direct, String objectId) {
    this(direct, objectId, null, null, null);
  }

  private BoundView(
      Way direct,
      String objectId,
      Op.@Nullable Expire ttl,
      @Nullable Gathering batch,
      @Nullable Delivering delivery) {
    super(renewing(batch != null ? batch : delivery != null ? delivery : direct, ttl), objectId);
    this.direct = direct;
    this.ttl = ttl;
    this.batch = batch;
    this.delivery = delivery;
  }

  private static Way renewing(Way way, Op.@Nullable Expire ttl) {
    return ttl == null ? way : new Renewing(way, ttl);
  }

  @Override
  public BatchDelivery withTtl(Duration time) {
    return new BoundView(direct, objectId, Placed.after(time), batch, delivery);
  }

  @Override
  public BatchDelivery batch() {
    if (batch != null) {
      throw new IllegalStateException("batches cannot be nested");
    }
    return joined(new Gathering(direct, objectId), delivery);
  }

  @Override
  public BatchDelivery delivery(Duration timeout) {
    return delivery(SyncScope.SITE, timeout);
  }

  @Override
  public BatchDelivery delivery(int nodes, Duration timeout) {
    return delivery(SyncScope.SITE, nodes, timeout);
  }

  @Override
  public BatchDelivery delivery(SyncScope scope, Duration timeout) {
    return deliveryTo(scope, 0, timeout);
  }

  @Override
  public BatchDelivery delivery(SyncScope scope, int nodes, Duration timeout) {
    return deliveryTo(scope, Arguments.positive("nodes", nodes), timeout);
  }

  private BatchDelivery deliveryTo(SyncScope scope, int nodes, Duration timeout) {
    if (delivery != null) {
      throw new IllegalStateException("deliveries cannot be nested");
    }
    DeliveryTarget target = new DeliveryTarget(
        Objects.requireNonNull(scope, "scope"), nodes, Arguments.timeout(timeout));
    return joined(batch, new Delivering(direct, target));
  }

  private BoundView joined(@Nullable Gathering gathering, @Nullable Delivering delivering) {
    if (gathering != null && delivering != null) {
      gathering.deliverBy(delivering);
    }
    return new BoundView(direct, objectId, ttl, gathering, delivering);
  }

  @Override
  public void apply() {
    direct.write(applyAsync(), Objects.requireNonNull(batch).deliveryTimeout());
  }

  @Override
  public CompletionStage<@Nullable Void> applyAsync() {
    return Objects.requireNonNull(batch).apply();
  }

  @Override
  public boolean tryApply() {
    return direct.write(tryApplyAsync(), Objects.requireNonNull(batch).deliveryTimeout());
  }

  @Override
  public CompletionStage<Boolean> tryApplyAsync() {
    return Conditions.passed(applyAsync());
  }

  @Override
  public Batch once(String id, Duration time) {
    Names.require("id", id);
    Objects.requireNonNull(batch)
        .prepend(new Binding.Part(
            new CrdtRef(objectId, Condition.ONCE_PREFIX + id, CrdtKind.EW_FLAG),
            new Op.Require(new Condition.Once(Placed.after(time).afterMs()))));
    return this;
  }

  @Override
  public Batch requireAbsent(Conditional<?> crdt) {
    return require(crdt, at -> new Condition.Absent(at.path()));
  }

  @Override
  public Batch requireUnchanged(Conditional<?> crdt, String version) {
    Condition unchanged = new Condition.Unchanged(version);
    return require(crdt, at -> unchanged);
  }

  @Override
  public <E> Batch requireEqual(SingleValueRegister<E> register, E value) {
    equality(register).requireValue(elementType(register), value);
    return this;
  }

  @Override
  public <T> Batch requireEqual(Document<T> document, T value) {
    equality(document).requireValue(elementType(document), value);
    return this;
  }

  @Override
  public Batch requireEqual(Conditional<Long> counter, long value) {
    return requireValue(counter, Element.of(value));
  }

  @Override
  public Batch requireEqual(CrdtFlag flag, boolean value) {
    return requireValue(flag, Element.of(value));
  }

  @Override
  public <E> Batch requireEqual(Conditional<Set<E>> set, Set<E> elements) {
    return requireElements(set, elements);
  }

  @Override
  public <E> Batch requireEqual(CrdtList<E> list, List<E> elements) {
    return requireElements(list, elements);
  }

  @Override
  public <E> Batch requireEqual(CrdtLog<E> log, List<E> elements) {
    return requireElements(log, elements);
  }

  @Override
  public <E> Batch requireEqual(CrdtSortedSet<E> set, Map<E, ? extends Number> scores) {
    equality(set).<E, Number>requireEntries(elementType(set), ElementType.NUMBER, scores);
    return this;
  }

  @Override
  public <K, V> Batch requireEqual(ORMap<K> map, Map<K, V> values, ElementType<V> type) {
    equality(map).requireEntries(elementType(map), type, values);
    return this;
  }

  private <E> Batch requireElements(Conditional<?> crdt, Collection<E> elements) {
    equality(crdt).requireElements(elementType(crdt), elements);
    return this;
  }

  private Equality equality(Conditional<?> crdt) {
    return new Equality(Objects.requireNonNull(batch), queued(crdt));
  }

  @SuppressWarnings("unchecked") // the signatures of requireEqual tie the elements to the handle
  private static <E> ElementType<E> elementType(Conditional<?> crdt) {
    if (!(crdt instanceof Typed<?> typed)) {
      throw foreign("crdt");
    }
    return (ElementType<E>) typed.type();
  }

  @Override
  public Batch requireValue(Conditional<?> crdt, Element value) {
    Objects.requireNonNull(value, "value");
    return require(crdt, at -> new Condition.Equal(at.path(), value));
  }

  @Override
  public Batch requireHeld(Lease lease) {
    if (!(lease instanceof BoundLock.Held held)) {
      throw foreign("lease");
    }
    held.require(queued("lease", held.holder()));
    return this;
  }

  private Batch require(Conditional<?> crdt, Function<Place, Condition> condition) {
    Conditions.require(queued(crdt), condition);
    return this;
  }

  private Place queued(Conditional<?> crdt) {
    if (!(crdt instanceof Placed<?> placed)) {
      throw foreign("crdt");
    }
    return queued("crdt", placed.place());
  }

  /** Returns a place of this object as part of the batch. */
  private Place queued(String field, Place place) {
    if (!place.root().objectId().equals(objectId)
        || !place.way().binding.function().equals(direct.binding.function())) {
      throw foreign(field);
    }
    return place.via(Objects.requireNonNull(batch));
  }

  private static MisoException foreign(String field) {
    return new MisoException.InvalidRequest(
        field,
        field
            + ": must belong to the batch's object, because a batch is atomic only within one object");
  }

  @Override
  public DeliveryReport report() {
    // Adds the call timeout, because the last write may still be in flight.
    return direct.read(
        reportAsync(), direct.callTimeout.plus(Objects.requireNonNull(delivery).timeout()));
  }

  @Override
  public CompletionStage<DeliveryReport> reportAsync() {
    return direct.order.next(Objects.requireNonNull(delivery)::report);
  }
}
