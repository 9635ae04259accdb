package io.miso.sdk.binding.proxy;

import io.miso.sdk.BoundedCounter;
import io.miso.sdk.GCounter;
import io.miso.sdk.Names;
import io.miso.sdk.PNCounter;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The proxy for all counter types. Each interface exposes the methods that its type allows. */
record BoundCounter(Place place) implements Placed<Long>, GCounter, PNCounter, BoundedCounter {

  // The session protocol's names for the fields that are validated before sending.
  private static final String AMOUNT = "value";
  private static final String TO_NODE_ID = "to_node_id";
  private static final String RIGHTS = "amount";

  @Override
  public long add(long amount) {
    return place.blocking().write(addAsync(amount));
  }

  @Override
  public CompletionStage<Long> addAsync(long amount) {
    return count(checked(amount));
  }

  @Override
  public long subtract(long amount) {
    return place.blocking().write(subtractAsync(amount));
  }

  @Override
  public CompletionStage<Long> subtractAsync(long amount) {
    return count(-checked(amount));
  }

  @Override
  public void transfer(String node, long amount) {
    place.blocking().write(transferAsync(node, amount));
  }

  @Override
  public CompletionStage<@Nullable Void> transferAsync(String node, long amount) {
    Names.require(TO_NODE_ID, node);
    return place.apply(new Op.Transfer(node, positive(RIGHTS, amount)));
  }

  @Override
  public long spread() {
    return place.blocking().write(spreadAsync());
  }

  @Override
  public CompletionStage<Long> spreadAsync() {
    return place.change(new Op.Spread(Op.Spread.Mode.ONCE), OpResult::count);
  }

  @Override
  public long spreadContinuously() {
    return place.blocking().write(spreadContinuouslyAsync());
  }

  @Override
  public CompletionStage<Long> spreadContinuouslyAsync() {
    return place.change(new Op.Spread(Op.Spread.Mode.CONTINUOUSLY), OpResult::count);
  }

  @Override
  public void stopSpreading() {
    place.blocking().write(stopSpreadingAsync());
  }

  @Override
  public CompletionStage<@Nullable Void> stopSpreadingAsync() {
    return place.apply(new Op.Spread(Op.Spread.Mode.STOP));
  }

  @Override
  public long getRights() {
    return place.blocking().read(getRightsAsync());
  }

  @Override
  public CompletionStage<Long> getRightsAsync() {
    return place.change(new Op.ReadRights(), OpResult::count);
  }

  @Override
  public long getValue() {
    return place.blocking().read(getValueAsync());
  }

  @Override
  public CompletionStage<Long> getValueAsync() {
    return place.ask(Place.WHOLE, OpResult::count);
  }

  @Override
  public Watch watch(Watcher<? super Long> watcher) {
    return place.watch(watcher, OpResult::count);
  }

  @Override
  public Long valueOf(OpResult whole) {
    return whole.count();
  }

  /** Nodes refuse an amount of 0, which changes nothing. */
  private CompletionStage<Long> count(long amount) {
    return amount == 0 ? getValueAsync() : place.count(amount);
  }

  private long checked(long amount) {
    if (place.kind() != CrdtKind.PNCOUNTER) {
      return positive(AMOUNT, amount);
    }
    if (amount == Long.MIN_VALUE) {
      throw Arguments.invalid(AMOUNT, "the amount must be above -2^63");
    }
    return amount;
  }

  private static long positive(String field, long amount) {
    if (amount <= 0) {
      throw Arguments.invalid(field, "the amount must be above 0, not " + amount);
    }
    return amount;
  }
}
