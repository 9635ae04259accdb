package io.miso.node.trigger;

import com.dynatrace.hash4j.hashing.Hashing;
import com.google.protobuf.ByteString;
import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.grpc.replication.v1.StoredTriggers;
import io.miso.grpc.replication.v1.TriggerDefinition;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.TriggerSpecs;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The triggers that this node knows. It merges, stores and announces their definitions, and has a {@link Trigger} for each that is not removed. */
final class Definitions {
  private static final Logger LOG = LoggerFactory.getLogger(Triggers.class);
  private static final int MAX_SUPERSEDED = 16;

  /** A node that has missed more removals brings the oldest triggers back. */
  private static final int MAX_REMOVED = 200;

  /** The sides of a partition can each reach the limit. */
  static final int MAX_MERGED = 4 * TriggerSpecs.MAX_TRIGGERS;

  /** Storing rewrites the node's record, and an old position only costs a longer scan. */
  private static final long STORE_INTERVAL_MS = 10_000;

  private static final Comparator<TriggerDefinition> PRECEDENCE = Comparator.comparingLong(
          TriggerDefinition::getVersion)
      .thenComparing(TriggerDefinition::getIsStarted)
      .thenComparingLong(definition -> -definition.getCreatedMs())
      .thenComparing(
          TriggerDefinition::toByteString, ByteString.unsignedLexicographicalComparator());

  private final TriggerScope scope;
  private final SitePeers peers;
  private final Map<String, TriggerDefinition> all = new TreeMap<>();
  private final Map<String, Trigger> triggers = new TreeMap<>();
  private final Set<Long> retired = new TreeSet<>();

  /** The configured triggers that this start has created, and that no peer had. */
  private final Set<String> onlyHere = new HashSet<>();

  /** True if this node cannot tell whether its configuration has changed. */
  private final boolean wasEmpty;

  private Set<String> heldAtStart = Set.of();
  private Map<String, TriggerSpec> applied;
  private StoredTriggers stored;
  private long nextStoreMs = Long.MIN_VALUE;
  private boolean isDeleting;

  Definitions(TriggerScope scope, SitePeers peers) {
    this.scope = scope;
    this.peers = peers;
    this.stored = scope.durability.triggers();
    this.applied = stored.getConfiguredMap();
    this.wasEmpty = stored.getDefinitionsCount() == 0;
  }

  /** Opens the stored triggers, and the configured ones that are new here. These have the lowest version, because the peers may have them already. */
  void load(NodeId self, Set<String> held) {
    heldAtStart = Set.copyOf(held);
    retired.addAll(stored.getRetiredList());
    for (TriggerDefinition each : stored.getDefinitionsList()) {
      boolean isStarter = each.getStarter().equals(self.toBytes());
      Long baseline = stored.getBaselinesMap().get(each.getGeneration());
      TriggerDefinition definition = isStarter && baseline == null ? started(each) : each;
      all.put(definition.getName(), definition);
      if (definition.hasSpec()) {
        long last = scope.table.numbers().last();
        Trigger trigger = create(definition);
        if (isStarter && baseline != null) {
          trigger.resumeBaseline(Math.min(last, baseline));
        }
        trigger.open(
            Math.min(last, stored.getPositionsOrDefault(each.getGeneration(), ChangeNumbers.NONE)));
      }
    }
    scope.settings.triggers().definitions().forEach((name, spec) -> {
      if (!all.containsKey(name) && scope.mayDeliver()) {
        adopt(fresh(name, spec, self).setIsConfigured(true).build(), self);
        onlyHere.add(name);
      }
    });
  }

  /** Applies what has changed in this node's configuration. A node that restarts with its old one during a rolling update thus undoes nothing. */
  void applyConfiguration() {
    Map<String, TriggerSpec> configured = scope.settings.triggers().definitions();
    if (scope.mayDeliver()) {
      configured.forEach(this::apply);
    }
    for (String name : applied.keySet()) {
      TriggerDefinition known = get(name);
      if (!configured.containsKey(name)
          && known.getIsConfigured()
          && known.hasSpec()
          && !Retention.applies(known)) {
        LOG.warn(
            "trigger '{}' is no longer in the configuration. It is paused, and keeps its progress for {} days. Restore its definition, or run 'miso trigger remove'.",
            name,
            Retention.PERIOD.toDays());
        change(Retention.begin(known, scope.clock.millis()));
      }
    }
    applied = scope.mayDeliver() ? configured : Map.of();
    store();
  }

  private void apply(String name, TriggerSpec spec) {
    TriggerDefinition known = get(name);
    NodeId starter = starterFor(spec.getFunction());
    if (spec.equals(known.getSpec()) && known.getIsConfigured() && !Retention.applies(known)) {
      if (onlyHere.remove(name) && !known.getIsStarted() && !starter.equals(scope.self())) {
        change(fresh(name, spec, starter).setIsConfigured(true));
      }
    } else if (spec.equals(applied.get(name))
        || (wasEmpty && known.getSupersededList().contains(hash(spec)))) {
      LOG.warn(
          "ignoring this node's configuration of trigger '{}', because the site has changed or removed it since. Update the configuration, or set the trigger with 'miso trigger add'.",
          name);
    } else {
      change((spec.getFunction().equals(known.getSpec().getFunction())
              ? Retention.cancel(known).setSpec(spec)
              : fresh(name, spec, starter))
          .setIsConfigured(true));
    }
  }

  /** Removes the triggers whose {@link Retention} has ended, and the oldest ones if too many are retained. */
  void removeExpired() {
    List<TriggerDefinition> retained = all.values().stream()
        .filter(Retention::applies)
        .sorted(Comparator.comparingLong(TriggerDefinition::getRemovalMs).reversed())
        .toList();
    for (int i = 0; i < retained.size(); i++) {
      TriggerDefinition each = retained.get(i);
      if (i >= TriggerSpecs.MAX_TRIGGERS || each.getRemovalMs() <= scope.clock.millis()) {
        LOG.warn(
            "removing trigger '{}' with its progress, because it has not returned to the configuration",
            each.getName());
        change(each.toBuilder().clearSpec());
      }
    }
  }

  /** To a node that has started without a function's data, all of it would look new. */
  private NodeId starterFor(String function) {
    return peers.reachable().stream()
        .map(link -> link.identity().id())
        .filter(peer -> !heldAtStart.contains(function)
            && scope.host.view().holdingPeers(function).contains(peer))
        .findFirst()
        .orElse(scope.self());
  }

  private static long hash(TriggerSpec spec) {
    return Hashing.xxh3_64().hashBytesToLong(spec.toByteArray());
  }

  /** Returns true if only removals are left. */
  boolean isIdle() {
    return triggers.isEmpty() && retired.isEmpty();
  }

  Collection<TriggerDefinition> all() {
    return all.values();
  }

  List<Trigger> triggers() {
    return List.copyOf(triggers.values());
  }

  Optional<Trigger> trigger(String name) {
    return Optional.ofNullable(triggers.get(name));
  }

  private TriggerDefinition get(String name) {
    return all.getOrDefault(name, TriggerDefinition.getDefaultInstance());
  }

  TriggerDefinition.Builder fresh(String name, TriggerSpec spec, NodeId starter) {
    return TriggerDefinition.newBuilder()
        .setName(name)
        .setSpec(spec)
        .setGeneration(scope.random.nextLong())
        .setCreatedMs(scope.clock.millis())
        .setStarter(starter.toBytes());
  }

  /** Returns the version for a change. The time decides between changes on nodes that cannot reach each other. */
  long nextVersion(String name) {
    return Math.max(get(name).getVersion() + 1, scope.clock.millis());
  }

  void change(TriggerDefinition.Builder next) {
    TriggerDefinition known = get(next.getName());
    next.setVersion(Math.max(next.getVersion(), nextVersion(next.getName()))).clearSuperseded();
    if (!next.getSpec().equals(known.getSpec()) || next.getRemovalMs() != known.getRemovalMs()) {
      next.setSpecVersion(next.getVersion());
      if (known.getIsConfigured() && known.hasSpec()) {
        next.addSuperseded(hash(known.getSpec()));
      }
    }
    known.getSupersededList().stream().limit(MAX_SUPERSEDED).forEach(next::addSuperseded);
    merge(next.build());
  }

  void merge(TriggerDefinition other) {
    TriggerDefinition known = all.get(other.getName());
    TriggerDefinition next = known == null || PRECEDENCE.compare(other, known) > 0 ? other : known;
    if (known != null && known.getGeneration() == other.getGeneration()) {
      next = combine(next, next.equals(known) ? other : known);
    } else {
      onlyHere.remove(other.getName());
    }
    if (!next.equals(known)) {
      adopt(next, scope.self());
    }
  }

  /** Merges two definitions of one generation. A removal wins, because it has deleted the ledger. */
  private static TriggerDefinition combine(TriggerDefinition later, TriggerDefinition earlier) {
    TriggerDefinition.Builder both =
        later.toBuilder().setIsStarted(later.getIsStarted() || earlier.getIsStarted());
    if (earlier.getSpecVersion() > later.getSpecVersion()) {
      both.setSpec(earlier.getSpec())
          .setSpecVersion(earlier.getSpecVersion())
          .setIsConfigured(earlier.getIsConfigured())
          .clearSuperseded()
          .addAllSuperseded(earlier.getSupersededList());
      if (earlier.getRemovalMs() != later.getRemovalMs()) {
        both.setRemovalMs(earlier.getRemovalMs())
            .setWasPaused(earlier.getWasPaused())
            .setIsPaused(earlier.getIsPaused());
      }
    }
    return (later.hasSpec() && earlier.hasSpec() ? both : both.clearSpec()).build();
  }

  private static TriggerDefinition started(TriggerDefinition definition) {
    return definition.toBuilder().setIsStarted(true).build();
  }

  private void adopt(TriggerDefinition next, NodeId self) {
    all.put(next.getName(), next);
    Trigger present = triggers.get(next.getName());
    if (present != null
        && next.hasSpec()
        && present.definition().getGeneration() == next.getGeneration()) {
      present.update(next);
    } else {
      // The successor opens first, so that no tombstone is dropped in between.
      if (!next.hasSpec()) {
        triggers.remove(next.getName());
      } else if (!next.getIsStarted() && next.getStarter().equals(self.toBytes())) {
        create(next).openAsStarter();
      } else {
        create(next).open(ChangeNumbers.NONE);
      }
      if (present != null) {
        present.close();
        retired.add(present.definition().getGeneration());
      }
    }
    all.values().stream()
        .filter(each -> !each.hasSpec())
        .sorted(PRECEDENCE.reversed())
        .skip(MAX_REMOVED)
        .toList()
        .forEach(oldest -> all.remove(oldest.getName()));
    store();
    if (all.containsKey(next.getName())) {
      peers.announce(next);
    }
  }

  private Trigger create(TriggerDefinition definition) {
    Trigger trigger = new Trigger(scope, definition, () -> {
      if (get(definition.getName()).getGeneration() == definition.getGeneration()) {
        merge(started(get(definition.getName())));
      }
    });
    triggers.put(definition.getName(), trigger);
    retired.remove(definition.getGeneration());
    return trigger;
  }

  /** Stores the positions if that is due, and deletes the ledgers of removed triggers. */
  void tick() {
    if (scope.nowMs() >= nextStoreMs
        || triggers.values().stream()
            .anyMatch(each -> each.position()
                < stored.getPositionsOrDefault(
                    each.definition().getGeneration(), ChangeNumbers.NONE))) {
      store();
    }
    if (!isDeleting && !retired.isEmpty()) {
      isDeleting = true;
      long generation = retired.iterator().next();
      new Ledger(scope, generation).delete(isDeleted -> {
        isDeleting = false;
        if (isDeleted) {
          retired.remove(generation);
          store();
        }
      });
    }
  }

  void store() {
    nextStoreMs = scope.nowMs() + STORE_INTERVAL_MS;
    StoredTriggers.Builder next = StoredTriggers.newBuilder()
        .addAllDefinitions(all.values())
        .putAllConfigured(applied)
        .addAllRetired(retired);
    for (Trigger each : triggers.values()) {
      long generation = each.definition().getGeneration();
      next.putPositions(generation, each.position());
      each.baselineNumber().ifPresent(number -> next.putBaselines(generation, number));
    }
    if (!next.build().equals(stored)) {
      stored = next.build();
      scope.durability.storeTriggers(stored);
    }
  }
}
