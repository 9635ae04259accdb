package io.miso.node.simulation.fleet;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.simulation.core.Violation;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the traffic and memory of nodes with default settings, in a fleet of two hubs and any number of shops without faults. Shops have two, three and five
 * nodes in turn, of which two have uplinks. The load of a shop, and that of the cloud on the shared objects, do not depend on the size of the fleet.
 */
final class FleetCost {
  /** The edge nodes that are measured are those of the first so many shops, which are the same in every fleet. */
  static final int MEASURED_SITES = 10;

  private static final List<Integer> SITE_SIZES = List.of(2, 3, 5);
  private static final int GATEWAYS = 2;
  private static final String CATALOG = "catalog/";

  private static final long MEETING_MS = 10_000;
  private static final long SALE_MS = 2_000;
  private static final int PRODUCTS = 20;
  private static final long ORDER_MS = 10_000;
  private static final long PRICE_MS = 2_000;
  private static final int PRICES = 50;
  private static final long OFFER_MS = 30_000;

  /** Orders and offers are deleted after this time. */
  private static final long LIFETIME_MS = 30_000;

  /** Until then the number of replicas and tombstones grows. */
  private static final long WARM_UP_MS = 120_000;

  private static final int SAMPLES = 6;
  private static final long SAMPLE_MS = 30_000;

  /** The means over some nodes. Traffic is in bytes per second, and memory in bytes. */
  record Cost(
      double sent, double received, double sentOnUplinks, double receivedOnUplinks, double memory) {
    static Cost mean(List<Figures> runs, Function<Figures, Cost> node) {
      ToDoubleFunction<ToDoubleFunction<Cost>> mean =
          figure -> runs.stream().map(node).mapToDouble(figure).average().orElseThrow();
      return new Cost(
          mean.applyAsDouble(Cost::sent),
          mean.applyAsDouble(Cost::received),
          mean.applyAsDouble(Cost::sentOnUplinks),
          mean.applyAsDouble(Cost::receivedOnUplinks),
          mean.applyAsDouble(Cost::memory));
    }

    List<Double> all() {
      return List.of(sent, received, sentOnUplinks, receivedOnUplinks, memory);
    }
  }

  /** @param edge the nodes with uplinks */
  record Figures(int sites, int nodes, Cost edge, Cost behindEdge, Cost hub) {}

  private final Fleet fleet;
  private final Site cloud = Site.cloud(2);
  private boolean isIdle;

  FleetCost(int sites, int seed) {
    for (int i = 0; i < sites; i++) {
      String name = String.format(Locale.ROOT, "shop%04d", i);
      Grant grant =
          new Grant(Set.of(), new Prefixes(List.of(CATALOG)), new Prefixes(List.of(name + "/")));
      int size = SITE_SIZES.get(i % SITE_SIZES.size());
      cloud.addChild(name, grant, size, GATEWAYS, Site.Limit.BOTH);
    }
    fleet = new Fleet(
        cloud, "", new Random(new SplittableRandom(seed).nextLong()), Variant.SOUND, false);
    fleet.machines.forEach(machine -> machine.runsFunction = true);
  }

  /** Returns the means of several runs. They have the same load, and differ in node ids, start times and network delays. */
  static Figures underLoad(int sites, int seeds) {
    List<Figures> runs = IntStream.range(0, seeds)
        .mapToObj(seed -> new FleetCost(sites, seed).measure())
        .toList();
    return new Figures(
        sites,
        runs.get(0).nodes(),
        Cost.mean(runs, Figures::edge),
        Cost.mean(runs, Figures::behindEdge),
        Cost.mean(runs, Figures::hub));
  }

  private Figures measure() {
    warmUp();
    List<Machine> edge = cloud.children.stream()
        .limit(MEASURED_SITES)
        .flatMap(site -> site.machines.stream())
        .toList();
    Traffic traffic = new Traffic();
    fleet.observers.add(traffic);
    RetainedSize size = new RetainedSize();
    Map<Machine, Long> memory = new HashMap<>();
    for (int i = 0; i < SAMPLES; i++) {
      fleet.pass(SAMPLE_MS);
      Stream.concat(edge.stream(), cloud.machines.stream())
          .forEach(machine -> memory.merge(machine, size.of(machine.running().lives()), Long::sum));
    }
    checkDelivered();
    return new Figures(
        cloud.children.size(),
        fleet.machines.size() - cloud.size,
        mean(edge.stream().filter(machine -> machine.isGateway).toList(), traffic, memory),
        mean(edge.stream().filter(machine -> !machine.isGateway).toList(), traffic, memory),
        mean(cloud.machines, traffic, memory));
  }

  /** Returns the traffic of an edge node in some time without operations, which begins once the tombstones of the load are gone. */
  Traffic.Counts idle(Duration time) {
    warmUp();
    isIdle = true;
    fleet.pass(2 * WARM_UP_MS);
    Traffic traffic = new Traffic();
    fleet.observers.add(traffic);
    fleet.pass(time.toMillis());
    checkDelivered();
    return traffic.of(cloud.children.get(0).machines.get(0));
  }

  private static Cost mean(List<Machine> machines, Traffic traffic, Map<Machine, Long> memory) {
    ToDoubleFunction<ToLongFunction<Traffic.Counts>> rate =
        bytes -> machines.stream().map(traffic::of).mapToLong(bytes).average().orElseThrow()
            * 1_000
            / (SAMPLES * SAMPLE_MS);
    return new Cost(
        rate.applyAsDouble(counts -> counts.sent),
        rate.applyAsDouble(counts -> counts.received),
        rate.applyAsDouble(counts -> counts.sentOnUplinks),
        rate.applyAsDouble(counts -> counts.receivedOnUplinks),
        machines.stream().mapToLong(memory::get).average().orElseThrow() / SAMPLES);
  }

  private void warmUp() {
    fleet.start();
    fleet.pass(MEETING_MS);
    for (int i = 0; i < cloud.children.size(); i++) {
      Site shop = cloud.children.get(i);
      Random random = new Random(new SplittableRandom(i).nextLong());
      every(
          SALE_MS,
          shop,
          random,
          (node, n) -> node.write(sales(shop, n % PRODUCTS), new Update.CounterAdd(1), () -> {}));
      every(
          ORDER_MS, shop, random, (node, n) -> createAndDelete(node, shop.prefix() + "orders", n));
    }
    Random random = new Random(0);
    every(
        PRICE_MS,
        cloud,
        random,
        (node, n) ->
            node.write(price(n % PRICES), new Update.RegisterAssign(Value.of(n)), () -> {}));
    every(OFFER_MS, cloud, random, (node, n) -> createAndDelete(node, CATALOG + "offers", n));
    fleet.pass(WARM_UP_MS);
  }

  private static CrdtKey sales(Site shop, int product) {
    return new CrdtKey(
        Fleet.object(shop.prefix() + "sales"), "product-" + product, CrdtType.PNCOUNTER);
  }

  private static CrdtKey price(int product) {
    return new CrdtKey(
        Fleet.object(CATALOG + "prices"), "product-" + product, CrdtType.LWW_REGISTER);
  }

  private static void createAndDelete(Node node, String objectId, int number) {
    CrdtKey key = new CrdtKey(Fleet.object(objectId), "item-" + number, CrdtType.OR_SET);
    node.write(key, new Update.SetAdd(Value.of("product-" + number % PRODUCTS)), () -> {});
    node.later(LIFETIME_MS, () -> node.write(key, new Update.Delete(), () -> {}));
  }

  /** Repeats an operation on random nodes of a site, and numbers its calls. */
  private void every(long intervalMs, Site site, Random random, ObjIntConsumer<Node> operation) {
    fleet.time.after(random.nextInt((int) intervalMs), new Runnable() {
      private int calls;

      @Override
      public void run() {
        if (!isIdle) {
          operation.accept(site.machines.get(random.nextInt(site.size)).running(), calls++);
          fleet.time.after(intervalMs, this);
        }
      }
    });
  }

  /** A fleet that does not replicate would be cheap. */
  private void checkDelivered() {
    Machine hub = cloud.machines.get(0);
    for (Site shop : cloud.children) {
      Machine last = shop.machines.get(shop.size - 1);
      // The latest change of each may still be in flight.
      long sales = IntStream.range(0, PRODUCTS)
          .mapToObj(product -> sales(shop, product))
          .filter(key -> hub.state(key).isLive() && hub.state(key).equals(last.state(key)))
          .count();
      long prices = IntStream.range(0, PRICES)
          .mapToObj(FleetCost::price)
          .filter(key -> hub.state(key).isLive() && hub.state(key).equals(last.state(key)))
          .count();
      Violation.unless(
          sales >= PRODUCTS - 1 && prices >= PRICES - 1, "{} and {} differ", hub, last);
    }
  }
}
