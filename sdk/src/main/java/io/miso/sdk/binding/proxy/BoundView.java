package io.miso.sdk.binding.proxy;

import io.miso.sdk.BatchDelivery;
import io.miso.sdk.DeliveryReport;
import io.miso.sdk.SyncScope;
import io.miso.sdk.binding.Binding.DeliveryTarget;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.proxy.Place.Way;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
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
