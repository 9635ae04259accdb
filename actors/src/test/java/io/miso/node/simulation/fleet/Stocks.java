package io.miso.node.simulation.fleet;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CrdtType;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sells from a bounded counter in each object. No more may be sold than was in stock, and at rest any writer can sell all that is left. */
final class Stocks implements Activity {
  /** Longer than a node pauses after a refusal. */
  private static final long PAUSE_MS = 6_000;

  private static final long LATE_RIGHTS_MS = 500;
  private static final int MAX_SELL_OUTS = 6;

  private static final class Stock {
    private long supplied;
    private long sold;
  }

  private record Sale(Outcome outcome, long tookMs) {
    private boolean isSold() {
      return outcome instanceof Outcome.Done;
    }
  }

  private final Fleet fleet;
  private final Placement placement;
  private final Map<CrdtKey, Stock> stocks = new LinkedHashMap<>();

  Stocks(Fleet fleet, Placement placement) {
    this.fleet = fleet;
    this.placement = placement;
  }

  @Override
  public void step(Node node, ObjectKey object) {
    CrdtKey key = fleet.layout.key(object, "stock", CrdtType.BOUNDED_COUNTER);
    Stock stock = stocks.computeIfAbsent(key, same -> new Stock());
    if (stock.supplied == 0 || fleet.random.nextInt(5) == 0) {
      long amount = 1L + fleet.random.nextInt(12);
      stock.supplied += amount;
      node.write(key, new Update.CounterAdd(amount), () -> {});
    } else {
      sell(node, key, 1 + fleet.random.nextInt(4), sale -> {});
    }
  }

  private void sell(Node node, CrdtKey key, long amount, Consumer<Sale> then) {
    Stock stock = requireNonNull(stocks.get(key));
    long startMs = fleet.time.nowMs();
    node.update(key, new Update.CounterSubtract(amount), outcome -> {
      Sale sale = new Sale(outcome, fleet.time.nowMs() - startMs);
      node.whenSaved(() -> {
        fleet.count(sale.isSold() ? "sales" : "refused sales");
        stock.sold += sale.isSold() ? amount : 0;
        fleet.check(
            stock.sold <= stock.supplied,
            "{} is oversold: {} of {}",
            key,
            stock.sold,
            stock.supplied);
        then.accept(sale);
      });
    });
  }

  @Override
  public Stream<String> unsettled() {
    return stocks.keySet().stream().flatMap(key -> placement.divergence(key).stream());
  }

  @Override
  public void checkAtRest() {
    List<CrdtKey> keys = new ArrayList<>(stocks.keySet());
    keys.sort(
        Comparator.comparingInt(key -> -placement.sites(Layout.object(key)).size()));
    fleet.pass(PAUSE_MS);
    keys.stream().limit(MAX_SELL_OUTS).forEach(this::sellOut);
  }

  /** A call fails if it times out while it asks the last holder. Only such a call is repeated, and only if it has brought rights. */
  private void sellOut(CrdtKey key) {
    Machine seller = fleet.anyOf(placement.writers(Layout.object(key)));
    long left = rights(key, seller, placement.sources(Layout.object(key)));
    long timeoutMs = seller.settings().restore().timeout().toMillis();
    while (left > 0) {
      long before = rights(key, seller, List.of(seller));
      Sale sale = fleet.await(then -> sell(seller.running(), key, left, then));
      if (sale.isSold()) {
        fleet.count("sell-outs");
        return;
      }
      fleet.count("repeated sell-outs");
      fleet.pass(LATE_RIGHTS_MS);
      if (sale.tookMs() < timeoutMs || rights(key, seller, List.of(seller)) <= before) {
        fleet.fail("{} cannot sell the {} that are left of {}: {}", seller, left, key, sale);
        return;
      }
    }
  }

  /** Returns the rights of the machines' current nodes, as the seller knows them. Those of a lost disk are lost. */
  private static long rights(CrdtKey key, Machine seller, List<Machine> machines) {
    BoundedCounter stock = (BoundedCounter) seller.state(key);
    Set<NodeId> nodes = machines.stream().map(Machine::id).collect(Collectors.toSet());
    return stock.replicas().stream()
        .filter(replica -> nodes.contains(new NodeId(replica.nodeHigh(), replica.nodeLow())))
        .mapToLong(stock::rights)
        .sum();
  }
}
