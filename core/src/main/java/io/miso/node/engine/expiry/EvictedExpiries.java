package io.miso.node.engine.expiry;

import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Has the evicted replicas whose TTL has passed loaded, which expires them. One page follows the other, so expiry keeps up with the writes. Runs on the scanner. */
public final class EvictedExpiries {
  public static final int PAGE = 2_000;

  private final EngineScope scope;
  private final Executor scanner;
  private final BiConsumer<ObjectKey, Consumer<ObjectCore>> onObject;
  private final BooleanSupplier isEvictionBehind;
  private boolean isPageOpen;

  public EvictedExpiries(
      EngineScope scope,
      Executor scanner,
      BiConsumer<ObjectKey, Consumer<ObjectCore>> onObject,
      BooleanSupplier isEvictionBehind) {
    this.scope = scope;
    this.scanner = scanner;
    this.onObject = onObject;
    this.isEvictionBehind = isEvictionBehind;
  }

  /** Loads the next page, unless one is being loaded. */
  public void tick() {
    if (isPageOpen || !scope.heap().admitsLoads()) {
      return;
    }
    List<CrdtKey> page = scope.table().expiredEvicted(scope.clock().millis(), PAGE);
    if (page.isEmpty()) {
      return;
    }
    Map<ObjectKey, List<String>> names = new LinkedHashMap<>();
    page.forEach(
        key -> names.computeIfAbsent(key.object(), same -> new ArrayList<>()).add(key.name()));
    isPageOpen = true;
    Runnable next =
        Countdowns.of(names.size(), () -> scanner.execute(() -> pageEnded(page.size() == PAGE)));
    names.forEach(
        (key, some) -> onObject.accept(key, object -> object.loadAll(some, loaded -> {}, next)));
  }

  /** A loaded replica may stay in memory as a tombstone, and leaves the index only with a commit. */
  private void pageEnded(boolean hasMore) {
    isPageOpen = false;
    if (hasMore
        && !isEvictionBehind.getAsBoolean()
        && scope.durability().refusal().isEmpty()) {
      tick();
    }
  }
}
