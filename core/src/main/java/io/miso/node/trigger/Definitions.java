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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The triggers that this node knows. It merges, stores and announces their definitions, and has a {@link Trigger} for each generation that is not removed. */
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
  private final Map<Long, Trigger> triggers = new LinkedHashMap<>();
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
  private boolean hasLeft;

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
      TriggerDefinition definition =
          isStarter && !stored.containsBaselines(each.getGeneration()) ? started(each) : each;
      all.put(definition.getName(), definition);
      FormerDefinitions.byGeneration(definition).values().forEach(group -> reopen(group, self));
    }
    if (stored.getContentSaltsCount() > 0) {
      // A crash of this start must not find the salts.
      store();
    }
    scope.settings.triggers().definitions().forEach((name, spec) -> {
      if (!all.containsKey(name) && scope.mayDeliver()) {
        adopt(fresh(name, spec, self).setIsConfigured(true).build(), self);
        onlyHere.add(name);
      }
    });
  }

  private void reopen(List<TriggerDefinition> ofGeneration, NodeId self) {
    TriggerDefinition definition = ofGeneration.get(0);
    long generation = definition.getGeneration();
    long last = scope.table.numbers().last();
    Trigger trigger = create(ofGeneration);
    if (definition.getStarter().equals(self.toBytes()) && stored.containsBaselines(generation)) {
      trigger.resumeBaseline(Math.min(last, stored.getBaselinesOrThrow(generation)));
    }
    trigger.salt.adopt(stored.getContentSaltsOrDefault(generation, ContentSalt.NONE));
    trigger.open(Math.min(last, stored.getPositionsOrDefault(generation, ChangeNumbers.NONE)));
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
      if (known.hasSpec() && known.getIsStarted() && !Selection.isSame(known.getSpec(), spec)) {
        LOG.warn(
            "trigger '{}' has another function or pattern now. The former one keeps its progress and its tombstones for {} days. Restore it, or run 'miso trigger remove --former'.",
            name,
            Retention.PERIOD.toDays());
      }
      change(FormerDefinitions.replace(
              known, spec, () -> fresh(name, spec, starter), scope.clock.millis())
          .setIsConfigured(true));
    }
  }

  /** Removes the triggers whose {@link Retention} has ended, and the oldest ones if too many are retained. */
  void removeExpired() {
    named().forEach(trigger -> removeExpiredFormer(trigger.definition()));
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

  private void removeExpiredFormer(TriggerDefinition definition) {
    List<TriggerDefinition> kept = definition.getFormerList().stream()
        .filter(each -> each.getRemovalMs() > scope.clock.millis())
        .toList();
    if (kept.size() < definition.getFormerCount()) {
      change(definition.toBuilder().clearFormer().addAllFormer(kept));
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

  /** Returns the triggers that an operator sees, by name. */
  List<Trigger> named() {
    return all.keySet().stream().flatMap(name -> trigger(name).stream()).toList();
  }

  /** Also returns the paused triggers of former functions. */
  List<Trigger> triggers() {
    return List.copyOf(triggers.values());
  }

  Optional<Trigger> trigger(String name) {
    return Optional.of(get(name))
        .filter(TriggerDefinition::hasSpec)
        .map(each -> triggers.get(each.getGeneration()));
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
          .clearFormer()
          .addAllFormer(earlier.getFormerList())
          .clearSuperseded()
          .addAllSuperseded(earlier.getSupersededList());
      if (earlier.getRemovalMs() != later.getRemovalMs()) {
        both.setRemovalMs(earlier.getRemovalMs())
            .setWasPaused(earlier.getWasPaused())
            .setIsPaused(earlier.getIsPaused());
      }
    }
    return (later.hasSpec() && earlier.hasSpec() ? both : both.clearSpec().clearFormer()).build();
  }

  private static TriggerDefinition started(TriggerDefinition definition) {
    return definition.toBuilder().setIsStarted(true).build();
  }

  private void adopt(TriggerDefinition next, NodeId self) {
    Set<Long> before = FormerDefinitions.byGeneration(get(next.getName())).keySet();
    Map<Long, List<TriggerDefinition>> after = FormerDefinitions.byGeneration(next);
    all.put(next.getName(), next);
    // A successor opens first, so that no tombstone is dropped in between.
    after.values().forEach(group -> openOrUpdate(group, self));
    for (long generation : before) {
      if (!after.containsKey(generation)) {
        Optional.ofNullable(triggers.remove(generation)).ifPresent(Trigger::close);
        retired.add(generation);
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

  private void openOrUpdate(List<TriggerDefinition> ofGeneration, NodeId self) {
    TriggerDefinition definition = ofGeneration.get(0);
    Trigger present = triggers.get(definition.getGeneration());
    if (present != null) {
      present.keepTombstonesOf(ofGeneration);
      present.update(definition);
    } else if (!definition.getIsStarted() && definition.getStarter().equals(self.toBytes())) {
      create(ofGeneration).openAsStarter();
    } else {
      create(ofGeneration).open(ChangeNumbers.NONE);
    }
  }

  private Trigger create(List<TriggerDefinition> ofGeneration) {
    TriggerDefinition definition = ofGeneration.get(0);
    Trigger trigger = new Trigger(scope, definition, () -> {
      if (get(definition.getName()).getGeneration() == definition.getGeneration()) {
        merge(started(get(definition.getName())));
      }
    });
    trigger.keepTombstonesOf(ofGeneration);
    triggers.put(definition.getGeneration(), trigger);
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

  /** Stores the salts too, because this start sends no further request. */
  void storeForNextStart() {
    hasLeft = true;
    store();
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
      if (hasLeft) {
        next.putContentSalts(generation, each.salt.shared());
      }
      each.baselineNumber().ifPresent(number -> next.putBaselines(generation, number));
    }
    if (!next.build().equals(stored)) {
      stored = next.build();
      scope.durability.storeTriggers(stored);
    }
  }
}
