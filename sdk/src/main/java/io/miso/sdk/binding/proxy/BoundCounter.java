package io.miso.sdk.binding.proxy;

import io.miso.sdk.BoundedCounter;
import io.miso.sdk.GCounter;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The proxy for all counter types. Each interface exposes the methods that its type allows. */
record BoundCounter(Place place) implements Placed, GCounter, PNCounter, BoundedCounter {

  // The session protocol's names for the fields that are validated before sending.
  private static final String AMOUNT = "value";
  private static final String TO_NODE_ID = "to_node_id";
  private static final String RIGHTS = "amount";

  private static final Pattern NODE_ID = Pattern.compile("[0-9a-f]{32}");

  @Override
  public long add(long amount) {
    return place.blocking().write(addAsync(amount));
  }

  @Override
  public CompletionStage<Long> addAsync(long amount) {
    return place.count(positive(AMOUNT, amount));
  }

  @Override
  public long subtract(long amount) {
    return place.blocking().write(subtractAsync(amount));
  }

  @Override
  public CompletionStage<Long> subtractAsync(long amount) {
    return place.count(-positive(AMOUNT, amount));
  }

  @Override
  public void transfer(String nodeId, long amount) {
    place.blocking().write(transferAsync(nodeId, amount));
  }

  @Override
  public CompletionStage<@Nullable Void> transferAsync(String nodeId, long amount) {
    if (!NODE_ID.matcher(nodeId).matches()) {
      throw invalid(TO_NODE_ID, "a node id must be 32 hex digits, not '" + nodeId + "'");
    }
    return place.apply(new Op.Transfer(nodeId, positive(RIGHTS, amount)));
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

  private static long positive(String field, long amount) {
    if (amount <= 0) {
      throw invalid(field, "the amount must be above 0, not " + amount);
    }
    return amount;
  }

  private static MisoException invalid(String field, String message) {
    return new MisoException.InvalidRequest(field, field + ": " + message);
  }
}
