package io.miso.node.trigger;

import com.google.protobuf.ByteString;
import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.grpc.replication.v1.StoredTriggers;
import io.miso.grpc.replication.v1.TriggerDefinition;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.TriggerSpecs;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The triggers that this node knows. It merges, stores and announces their definitions, and has a {@link Trigger} for each that is not removed. */
final class Definitions {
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
  private Map<String, TriggerSpec> applied;
  private StoredTriggers stored;
  private long nextStoreMs = Long.MIN_VALUE;
  private boolean isDeleting;

  Definitions(TriggerScope scope, SitePeers peers) {
    this.scope = scope;
    this.peers = peers;
    this.stored = scope.durability.triggers();
    this.applied = stored.getConfiguredMap();
  }

  /** Opens the stored triggers, and the configured ones that are new here. These have the lowest version, because the peers may have them already. */
  void load(NodeId self) {
    retired.addAll(stored.getRetiredList());
    for (TriggerDefinition each : stored.getDefinitionsList()) {
      // A baseline cannot continue, because the earlier states of the logs were only in memory.
      TriggerDefinition definition =
          each.getStarter().equals(self.toBytes()) ? started(each) : each;
      all.put(definition.getName(), definition);
      if (definition.hasSpec()) {
        create(definition)
            .open(Math.min(
                scope.table.numbers().last(),
                stored.getPositionsOrDefault(definition.getGeneration(), ChangeNumbers.NONE)));
      }
    }
    scope.settings.triggers().definitions().forEach((name, spec) -> {
      if (!all.containsKey(name) && scope.mayDeliver()) {
        adopt(fresh(name, spec, self).setIsConfigured(true).build(), self);
      }
    });
  }

  /** Applies what has changed in this node's configuration. A node that restarts with its old one during a rolling update thus undoes nothing. */
  void applyConfiguration() {
    Map<String, TriggerSpec> configured = scope.settings.triggers().definitions();
    configured.forEach((name, spec) -> {
      TriggerDefinition known = get(name);
      if (scope.mayDeliver()
          && !spec.equals(applied.get(name))
          && !(spec.equals(known.getSpec()) && known.getIsConfigured())) {
        change((spec.getFunction().equals(known.getSpec().getFunction())
                ? known.toBuilder().setSpec(spec)
                : fresh(name, spec, scope.self()))
            .setIsConfigured(true));
      }
    });
    for (String name : applied.keySet()) {
      if (!configured.containsKey(name) && get(name).getIsConfigured()) {
        remove(name);
      }
    }
    applied = scope.mayDeliver() ? configured : Map.of();
    store();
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
    merge(next.setVersion(Math.max(next.getVersion(), nextVersion(next.getName())))
        .build());
  }

  void remove(String name) {
    change(TriggerDefinition.newBuilder().setName(name));
  }

  void merge(TriggerDefinition other) {
    TriggerDefinition known = all.get(other.getName());
    TriggerDefinition next = known == null || PRECEDENCE.compare(other, known) > 0 ? other : known;
    if (known != null
        && known.getGeneration() == other.getGeneration()
        && (known.getIsStarted() || other.getIsStarted())) {
      next = started(next);
    }
    if (!next.equals(known)) {
      adopt(next, scope.self());
    }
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
    triggers
        .values()
        .forEach(each -> next.putPositions(each.definition().getGeneration(), each.position()));
    if (!next.build().equals(stored)) {
      stored = next.build();
      scope.durability.storeTriggers(stored);
    }
  }
}
