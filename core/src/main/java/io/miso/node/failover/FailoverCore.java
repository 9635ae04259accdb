package io.miso.node.failover;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.replication.v1.FailoverMessage;
import io.miso.grpc.replication.v1.FailoverRoles;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.StoredCopy;
import io.miso.node.engine.table.OrderedCopy;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.primary.Assignment;
import io.miso.node.primary.PeerLink;
import io.miso.node.replication.stream.StreamLink;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drives the functions that have failover, or are to get it. The actor of the {@link PrimaryCore} calls all methods. Without such functions, it has no timer. */
public final class FailoverCore {
  static final Logger LOG = LoggerFactory.getLogger(FailoverCore.class);

  /** The interval between the steps of a function that does not rest. */
  static final long TICK_MS = 50;

  private static final long DAMAGE_CHECK_MS = 5_000;
  private static final int DAMAGE_PAGE = 10_000;

  final FailoverScope scope;
  final RunningTime time;
  private final BiConsumer<Duration, Runnable> timer;
  private final Map<String, FailoverRole> roles = new TreeMap<>();
  private final List<String> configured;
  private final Map<String, Conversion> conversions = new HashMap<>();
  private final Set<String> wantedByOtherSites = new HashSet<>();
  private long damageCheckDueMs;
  private final Map<String, PrimaryStatus> details = new HashMap<>();
  private long tickedAtMs;
  private long timerDueMs = Long.MAX_VALUE;
  private boolean isTicking;

  /** @param timer runs a task in the actor after a delay, in place of the previous one */
  public FailoverCore(FailoverScope scope, BiConsumer<Duration, Runnable> timer) {
    this.scope = scope;
    this.timer = timer;
    this.time = new RunningTime(scope.host()::nowMs);
    this.configured = scope.settings().failover().functions().stream().sorted().toList();
  }

  /** Takes up the stored functions. It must precede {@link PrimaryCore#start}, which would treat their primaries as manual ones. */
  public void start() {
    for (OrderedCopy copy : copies().values()) {
      if (!copy.state().getIsReleased()) {
        add(new Roles(copy.state().getRoles()));
      }
    }
    scheduleTick();
  }

  /** Sends a new peer the roles. They must precede the assignments, and follow the history check, which may have found a rollback. */
  public void attach(StreamLink stream) {
    roles.values().forEach(this::checkRollback);
    copies()
        .values()
        .forEach(copy -> stream.send(PeerFrame.newBuilder()
            .setFailover(new Roles(copy.state().getRoles()).message())
            .build()));
  }

  public void received(FailoverMessage message, PeerLink from) {
    Roles theirs = new Roles(message.getRoles());
    if (!theirs.isValid()) {
      from.fail("sent invalid roles of a function");
      return;
    }
    FailoverRole role = roles.get(theirs.function());
    if (role != null) {
      role.learn(theirs);
      if (!from.isClosed()) {
        role.received(message, from);
      }
    } else if (theirs.supersedes(stored(theirs.function()))
        && scope.core().hasRoomFor(theirs.function())) {
      announce(theirs);
      if (theirs.value().getIsRemoved()) {
        noteRemoval(theirs);
      } else {
        add(theirs);
      }
    }
  }

  /** A node that has never had a copy under failover has nothing to erase. */
  private void noteRemoval(Roles removed) {
    StoredCopy released =
        StoredCopy.newBuilder().setRoles(removed.value()).setIsReleased(true).build();
    scope
        .engine()
        .table()
        .ordered()
        .obtain(released)
        .update(state -> state.setRoles(removed.value()));
  }

  /** Fails the held replies, because the actor has stopped. */
  public void stopped() {
    roles.values().forEach(FailoverRole::stopped);
  }

  private Map<String, OrderedCopy> copies() {
    return scope.engine().table().ordered().all();
  }

  private Roles stored(String function) {
    OrderedCopy copy = copies().get(function);
    return new Roles(
        copy == null ? FailoverRoles.getDefaultInstance() : copy.state().getRoles());
  }

  int size() {
    return roles.size();
  }

  private void add(Roles known) {
    String function = known.function();
    scope.primaries().endReservation(function);
    conversions.remove(function);
    FailoverRole role = new FailoverRole(this, known);
    roles.put(function, role);
    scope.core().replace(role);

    scope.losesData().accept(function);
    checkRollback(role);
    scheduleTick();
  }

  /** Ends the manual primary on this node for good, before the voters are asked. A delayed proposal therefore cannot compete with a manual move. */
  void convert(Assignment manual, boolean hasServed) {
    String function = manual.function();
    Roles before = stored(function);
    long epoch = Math.max(manual.epoch(), before.epoch()) + 1;
    Roles first = new Roles(FailoverRoles.newBuilder()
        .setFunction(function)
        .setVersion(before.value().getVersion())
        .setEpoch(epoch)
        .setGeneration(epoch)
        .setPrimary(scope.node())
        .setIsConverting(hasServed)
        .build());
    scope.durability().atOnce(() -> {
      add(first);
      FailoverRole role = Objects.requireNonNull(roles.get(function));
      role.copy.declareComplete(role.term());
    });
  }

  void ended(FailoverRole role) {
    roles.remove(role.function);
    details.remove(role.function);
    scope.primaries().setDetails(Map.copyOf(details));
    scheduleTick();
    scope.losesData().accept(role.function);
    scope.engine().unrestore(role.function);
    scope.core().resumeManual(role.function, role.roles().epoch() + 1);
  }

  void announce(Roles next) {
    if (next.value().getIsRemoved()) {
      LOG.info("function '{}' no longer has failover", next.function());
    } else {
      LOG.info(
          "function '{}' has the primary '{}' and {} (epoch {})",
          next.function(),
          next.primaryName(),
          next.value().hasStandby()
              ? "the standby '" + next.value().getStandby().getName() + "'"
              : "no standby",
          next.epoch());
    }
    scope.primaries().links().forEach(link -> link.send(next.message()));
  }

  private void checkRollback(FailoverRole role) {
    boolean wasComplete = role.copy.isComplete();
    if (role.copy.noteRollback(scope.durability().history().getOwn().getRolledBackIn())
        && wasComplete) {
      role.invalidate("is from a restored or repaired data directory");
    }
  }

  private void tick() {
    isTicking = true;
    tickedAtMs = time.nowMs();
    timerDueMs = Long.MAX_VALUE;
    for (String function : configured) {
      if (!roles.containsKey(function)) {
        conversions
            .computeIfAbsent(
                function, same -> new Conversion(this, function, configured.indexOf(function)))
            .advance();
      }
    }
    List.copyOf(roles.values()).forEach(FailoverRole::tick);
    isTicking = false;
    scheduleTick();
  }

  /** Does the work that need not follow each commit: at a tick, after a decision, and before a function rests. */
  void review(FailoverRole role) {
    role.takeover.announce();
    PrimaryStatus latest = role.details();
    if (!latest.equals(details.put(role.function, latest))) {
      scope.primaries().setDetails(Map.copyOf(details));
    }
    if (time.nowMs() >= damageCheckDueMs) {
      checkDamage();
      roles.keySet().forEach(this::checkSites);
    }
  }

  /** Sets the timer to the earliest time at which a function needs a step. */
  void scheduleTick() {
    if (isTicking) {
      return;
    }
    long dueMs = roles.keySet().containsAll(configured) ? Long.MAX_VALUE : tickedAtMs + TICK_MS;
    for (FailoverRole role : roles.values()) {
      dueMs = Math.min(dueMs, role.dueMs());
    }
    if (dueMs != timerDueMs && dueMs != Long.MAX_VALUE) {
      timerDueMs = dueMs;
      timer.accept(Duration.ofMillis(Math.max(1, dueMs - time.nowMs())), this::tick);
      time.sleepUntil(dueMs);
    }
  }

  private void checkSites(String function) {
    if (scope.host().view().sites().all().stream().noneMatch(site -> site.replicates(function))) {
      wantedByOtherSites.remove(function);
    } else if (wantedByOtherSites.add(function)) {
      LOG.warn(
          "function '{}' has failover, so this node exchanges none of its data with other sites. Keep shared data in another function, and leave this one out of the site certificates.",
          function);
    }
  }

  private void checkDamage() {
    damageCheckDueMs = Long.MAX_VALUE;
    scope.then(scope.engine().scan(this::damagedFunctions), damaged -> {
      damageCheckDueMs = time.nowMs() + DAMAGE_CHECK_MS;
      roles.forEach((function, role) -> role.setDamaged(damaged.contains(function)));
    });
  }

  private Set<String> damagedFunctions() {
    Set<String> functions = new HashSet<>();
    StoredReplicas stored = scope.durability().stored();
    stored.lostPages().postponed().forEach(key -> functions.add(key.object().function()));
    for (List<CrdtKey> page = stored.damaged(null, DAMAGE_PAGE);
        !page.isEmpty();
        page = stored.damaged(page.get(page.size() - 1), DAMAGE_PAGE)) {
      page.forEach(key -> functions.add(key.object().function()));
    }
    return functions;
  }
}
