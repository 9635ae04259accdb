package io.miso.node.simulation.fleet;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ORSet;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.operation.SyncScope;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds unique elements to a set in each object. None that was saved may be lost, and the results of {@code sync} must be true. */
final class Writes implements Activity {
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);
  private static final int SYNCS_AT_REST = 3;

  private final Fleet fleet;
  private final Placement placement;

  /** The saved elements, except for those whose last disk was lost. */
  private final Map<CrdtKey, Set<Value>> saved = new LinkedHashMap<>();

  private long lastElement;

  Writes(Fleet fleet, Placement placement) {
    this.fleet = fleet;
    this.placement = placement;
  }

  private CrdtKey key(ObjectKey object) {
    return fleet.layout.key(object, "items", CrdtType.OR_SET);
  }

  private static boolean has(Machine machine, CrdtKey key, Value element) {
    return ((ORSet) machine.state(key)).contains(element);
  }

  @Override
  public void step(Node node, ObjectKey object) {
    if (fleet.random.nextBoolean()) {
      add(node, object, element -> {});
    } else {
      addAndSync(node, object, fleet.anyOf(List.of(SyncScope.values())), result -> {});
    }
  }

  private void add(Node node, ObjectKey object, Consumer<Value> done) {
    CrdtKey key = key(object);
    Value element = Value.of(++lastElement);
    if (node.table().isEvicted(key)) {
      fleet.count("writes to evicted replicas");
    }
    Set<Value> elements = saved.computeIfAbsent(key, same -> new LinkedHashSet<>());
    node.write(key, new Update.SetAdd(element), () -> {
      node.whenSaved(() -> {
        fleet.count("saved writes");
        elements.add(element);
      });
      done.accept(element);
    });
  }

  private void addAndSync(Node node, ObjectKey object, SyncScope scope, Consumer<SyncResult> then) {
    add(
        node,
        object,
        element -> node.call(
            all -> fleet.layout.isKeys()
                ? all.deliver(key(object), scope, 0, SYNC_TIMEOUT)
                : all.sync(object, scope, SYNC_TIMEOUT),
            result -> {
              fleet.trace.note(
                  () -> node.machine + " synced " + object + " with " + scope + ": " + result);
              fleet.count((result.complete() ? "complete" : "incomplete") + " syncs of " + scope);
              checkSync(node.machine, key(object), element, scope, result);
              then.accept(result);
            }));
  }

  private void checkSync(
      Machine origin, CrdtKey key, Value element, SyncScope scope, SyncResult result) {
    Set<String> acknowledged =
        result.acknowledged().stream().map(NodeInfo::nodeId).collect(Collectors.toSet());
    List<Machine> covered = covered(origin, Layout.object(key), scope);
    // A node with a new disk takes some time to learn of the others, and they of it.
    boolean mustBeEverywhere = result.complete()
        && !origin.hasLostDisk()
        && covered.stream().noneMatch(Machine::hasLostDisk);
    for (Machine machine : covered) {
      if (mustBeEverywhere || acknowledged.contains(machine.id().hex())) {
        fleet.check(
            has(machine, key, element),
            "the result of a sync is wrong: {} lacks {} of {}, and {} got for {}: {}",
            machine,
            element,
            key,
            origin,
            scope,
            result);
      }
    }
  }

  private List<Machine> covered(Machine origin, ObjectKey object, SyncScope scope) {
    return placement.replicas(object).stream()
        .filter(machine -> machine != origin)
        .filter(machine -> machine.site == origin.site
            || scope == SyncScope.ALL
            || (scope == SyncScope.PARENT && machine.site == origin.site.parent))
        .toList();
  }

  @Override
  public void crashed(Machine machine, boolean keptDisk) {
    saved.forEach((key, elements) -> {
      if (!keptDisk && placement.sites(Layout.object(key)).contains(machine.site)) {
        Set<Value> left = new HashSet<>();
        for (Machine source : placement.sources(Layout.object(key))) {
          if (!left.containsAll(elements) && source.disk().states().get(key) instanceof ORSet set) {
            left.addAll(set.elements());
          }
        }
        elements.retainAll(left);
      }
    });
  }

  @Override
  public Stream<String> unsettled() {
    return saved.keySet().stream()
        .flatMap(key -> placement.divergence(key).or(() -> loss(key)).stream());
  }

  private Optional<String> loss(CrdtKey key) {
    Machine machine = placement.sources(Layout.object(key)).get(0);
    ORSet set = (ORSet) machine.state(key);
    return requireNonNull(saved.get(key)).stream()
        .filter(element -> !set.contains(element))
        .findFirst()
        .map(element -> "the saved element " + element + " of " + key + " is lost");
  }

  /** A sync now names exactly the nodes in its scope. It is complete, unless it waits for other sites to get a local object. */
  @Override
  public void checkAtRest() {
    for (SyncScope scope : SyncScope.values()) {
      for (int i = 0; i < SYNCS_AT_REST; i++) {
        Machine origin = fleet.anyOf(fleet.callers());
        ObjectKey object = fleet.anyOf(placement.writtenBy(origin.site));
        SyncResult result = fleet.await(then -> addAndSync(origin.running(), object, scope, then));
        List<String> expected = covered(origin, object, scope).stream()
            .map(Machine::toString)
            .sorted()
            .toList();
        List<String> names =
            result.acknowledged().stream().map(NodeInfo::name).sorted().toList();
        boolean isParentMissing = scope != SyncScope.SITE
            && origin.site.parent != null
            && !origin.site.grant.mayRead(object);
        fleet.check(
            result.complete() != isParentMissing && names.equals(expected),
            "a sync at rest of {} on {} with {} must be acknowledged by {}: {}",
            object,
            origin,
            scope,
            expected,
            result);
      }
    }
  }
}
