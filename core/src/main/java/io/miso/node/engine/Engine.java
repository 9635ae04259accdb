package io.miso.node.engine;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.eviction.Sweeper;
import io.miso.node.engine.expiry.EvictedExpiries;
import io.miso.node.engine.expiry.EvictedTombstones;
import io.miso.node.engine.heap.Shortage;
import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.loop.LoopPlace;
import io.miso.node.engine.loop.Workers;
import io.miso.node.engine.object.Backlog;
import io.miso.node.engine.object.CrdtCore;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.object.JoinReport;
import io.miso.node.engine.object.LifeCycle;
import io.miso.node.engine.object.Listing;
import io.miso.node.engine.object.LoadGroup;
import io.miso.node.engine.object.LoadGroup.Purpose;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.engine.object.ObjectErasure;
import io.miso.node.engine.object.ObjectReplay;
import io.miso.node.engine.object.PageRepair;
import io.miso.node.engine.object.Replica;
import io.miso.node.engine.object.Request;
import io.miso.node.engine.object.Shard;
import io.miso.node.engine.object.UnsentChanges;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.rights.GiveRights;
import io.miso.node.engine.rights.Rights;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Damage;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.SavedCopies;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.table.StoredName;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.engine.tombstone.Collected;
import io.miso.node.engine.transaction.ObjectTransaction;
import io.miso.node.engine.watch.Watch;
import io.miso.node.function.FunctionUses;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Transaction;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.operation.WatchedNames;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.EventLoop;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entrance to a node's objects. It passes each request to the {@link Shard} of its object.
 * Single operations on one CRDT are applied in the order of the calls; they can overtake a transaction that waits for another name. Thread-safe; nothing blocks.
 *
 * <p>Futures complete on an event loop or on the commit thread, so their callbacks must not block.
 */
public final class Engine {

  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

  /** A replica takes about as much heap as this many entries of a list. */
  private static final int LISTED_PER_REPLICA = 10;

  private static final int MAX_REPAIRS = 1_000;
  private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(5);
  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration NAME_INDEX_IDLE = Duration.ofMinutes(1);

  /** Starts the engine's actors. The failure of any of them must stop the node. */
  public interface Host {
    int loops();

    EventLoop loop(int index);

    /** Starts an actor whose dispatcher is the event loop. */
    Mailbox<Runnable> startOnLoop(int index, Function<Runner<Runnable>, Core<Runnable>> core);

    /** Starts an actor that may block. */
    Mailbox<Runnable> startWorker(String name, Function<Runner<Runnable>, Core<Runnable>> core);
  }

  private final EngineScope scope;
  private final CrdtTable table;
  private final FunctionUses uses;
  private final Workers workers;
  private final Mailbox<Runnable> auditor;
  private final Shard[] shards;
  private final Databases databases;
  private final Set<CompletableFuture<?>> scans = ConcurrentHashMap.newKeySet();
  private volatile boolean scannerStopped;

  /** Where the next repair continues, so that damage which no peer can repair does not block the rest. Only the scanner uses it. */
  private @Nullable CrdtKey lastDamaged;

  /** The collections whose pages are being checked. */
  private final Map<CrdtKey, CompletableFuture<Void>> repairing = new ConcurrentHashMap<>();

  private volatile boolean isLoaded;

  /** Starts the engine's actors. */
  public Engine(EngineScope scope, FunctionUses uses, Host host) {
    this.scope = scope;
    this.table = scope.table();
    this.uses = uses;
    table.attach(scope.durability());
    this.workers = new Workers(
        host.startWorker("loader", runner -> Runnable::run),
        host.startWorker("bulk-loader", runner -> Runnable::run),
        host.startWorker("scanner", runner -> startHousekeeping(runner)));
    this.auditor = host.startWorker("auditor", runner -> Runnable::run);
    this.shards = new Shard[host.loops()];
    Arrays.setAll(
        shards,
        index -> new Shard(
            new LoopPlace(
                index, shards.length, host.loop(index), core -> host.startOnLoop(index, core)),
            scope,
            uses,
            workers,
            Sweeper::new));
    this.databases = new Databases(shards[Databases.LOOP]);
  }

  /** Adds what an earlier process left on disk. Call this before any operation. Reads the disk. */
  public void load(SavedCopies saved) {
    scope.heap().measureReplicasBy(table);
    StoredReplicas stored = scope.durability().stored();
    table.start().forEach(scope.replication()::held);
    Map<ObjectKey, Map<String, List<SavedCrdt>>> objects = new LinkedHashMap<>();
    for (SavedCrdt each : saved.copies()) {
      objects
          .computeIfAbsent(each.key().object(), object -> new LinkedHashMap<>())
          .computeIfAbsent(each.key().name(), name -> new ArrayList<>(1))
          .add(each);
    }
    // All reads come first, because storage may checkpoint a replica as soon as it is installed.
    List<Runnable> installs = new ArrayList<>();
    objects.forEach((key, names) -> {
      int evicted = table.mayHaveStored(key) ? stored.count(key) : 0;
      Map<String, StoredName> indexed = new HashMap<>();
      if (evicted > 0 || table.countEvictedTombstones(key.function()) > 0) {
        names.keySet().forEach(name -> indexed.put(name, table.read(key, name)));
      }
      installs.add(() -> onObject(key, object -> {
        object.countEvicted(evicted);
        names.forEach((name, replicas) ->
            object.installAtStartup(replicas, indexed.getOrDefault(name, StoredName.NONE)));
      }));
    });
    installs.forEach(Runnable::run);
    isLoaded = true;
    stored.lostPages().onSuspect(() -> workers.scanner().tell(this::repairPages));
    repairPages();
  }

  private Core<Runnable> startHousekeeping(Runner<Runnable> runner) {
    EvictedExpiries expiries =
        new EvictedExpiries(scope, runner::tell, this::onObject, this::isEvictionBehind);
    runner.tellEvery("expire", EXPIRY_INTERVAL, expiries::tick);
    if (scope.durability().keeps()) {
      runner.tellEvery("repair", REPAIR_INTERVAL, () -> {
        repairPages();
        repairDamaged();
      });
      EvictedTombstones tombstones = new EvictedTombstones(scope, runner::tell, this::onObject);
      runner.tellEvery("collect", scope.sweepInterval(), tombstones::tick);
    }
    runner.tellEvery("trim", scope.sweepInterval(), () -> {
      table.trimEras();
      scope.intervals().evictUnused(uses::isKnown, table::hasContent);
    });
    runner.tellEvery("names", NAME_INDEX_IDLE, table.names()::discardUnused);
    return new Core<>() {
      @Override
      public void handle(Runnable task) {
        try {
          task.run();
        } catch (NodeLeftException closed) {
          // Storage is closed, and the node is stopping.
          runner.cancel("expire");
          runner.cancel("repair");
          runner.cancel("collect");
        }
      }

      @Override
      public void stopped() {
        scannerStopped = true;
        scans.forEach(scan -> scan.completeExceptionally(new NodeLeftException()));
      }
    };
  }

  /** Starts the repair of each collection that may have lost a page. No caller waits for it, so it shares the worker of audits. */
  private void repairPages() {
    for (CrdtKey key : scope.durability().stored().lostPages().suspects()) {
      if (isLoaded) {
        repair(key, () -> {});
      }
    }
  }

  /** Starts an attempt unless one is running, and runs an action after it. */
  private void repair(CrdtKey key, Runnable action) {
    CompletableFuture<Void> fresh = new CompletableFuture<>();
    CompletableFuture<Void> running = repairing.putIfAbsent(key, fresh);
    var unused = (running == null ? fresh : running).thenRun(action);
    if (running == null) {
      Runnable done = () -> {
        repairing.remove(key);
        fresh.complete(null);
      };
      onObject(key.object(), object -> new PageRepair(object, key, auditor, done).start());
    }
  }

  /** See {@link ObjectReplay.Repairs}. The action gets a message of its own, because a future would hide its failure. */
  private void afterRepair(CrdtKey key, Runnable action) {
    repair(key, () -> onObject(key.object(), same -> action.run()));
  }

  /** Rewrites damaged replicas from memory, or else fetches them from peers as a read would. */
  private void repairDamaged() {
    if (scope.durability().isIncomplete() && hasCaughtUp()) {
      scope.durability().setComplete();
    }
    List<CrdtKey> page = scope.durability().stored().damaged(lastDamaged, MAX_REPAIRS);
    lastDamaged = page.size() < MAX_REPAIRS ? null : page.get(MAX_REPAIRS - 1);
    for (CrdtKey key : page) {
      CrdtHandle intact = table.here(key);
      if (intact != null && intact.durable().version() > 0 && intact.damage() != Damage.LOST) {
        scope.durability().stored().checkpoint(List.of(intact), () -> {});
      } else if (scope.replication().hasHolders(key.object().function())) {
        onObject(key.object(), object -> PageRepair.fetch(object, key));
      }
    }
  }

  /** Returns true if every function has other holders, and they have had time to send what they have. */
  private boolean hasCaughtUp() {
    Set<String> functions = table.functions();
    return !functions.isEmpty()
        && functions.stream()
            .filter(function -> !table.ordered().contains(function))
            .allMatch(function -> scope.replication().canAskHolder(function)
                && scope.replication().holdersInSync(function));
  }

  /** Deletes the replicas under a name if they are damaged. Completes with false if they are not. */
  public CompletableFuture<Boolean> deleteDamaged(ObjectKey key, String name) {
    CompletableFuture<Boolean> reply = new CompletableFuture<>();
    shard(key).enqueue(key, Request.of(reply, object -> {
      LoadGroup.Action delete = (loaded, rest) -> {
        boolean deleted = object.deleteDamaged(name);
        scope.durability().whenSafe(isSafe -> {
          if (isSafe || !deleted) {
            reply.complete(deleted);
          } else {
            reply.completeExceptionally(new UnsavedException(Operation.UNSAVED.message()));
          }
        });
      };
      new LoadGroup(object, List.of(name), Purpose.REQUEST, delete).start();
      object.release();
    }));
    return reply;
  }

  /** Returns true if replicas enter memory faster than they are evicted, so that peers' states should wait. */
  public boolean isEvictionBehind() {
    return Arrays.stream(shards).anyMatch(shard -> shard.eviction.isBehind());
  }

  /** Renews a function's lease, regardless of the limit of functions. */
  public void renew(String function) {
    uses.joined(function).touch();
  }

  /** Returns true if the heap, the disk or a quota keeps the function from growing. */
  public boolean isFull(String function) {
    return scope.heap().functions().isFull(function);
  }

  /** Returns true if the lack of disk space is what keeps the function from growing. */
  public boolean isDiskFull(String function) {
    return scope.heap().functions().shortage(function) == Shortage.DISK;
  }

  public boolean isHeapFull() {
    return scope.heap().isFull();
  }

  /** Returns the refusal of a local write by the function's primary, the node's certificate or its disk. */
  public Optional<Refused> writeRefusal(CrdtKey key) {
    return scope
        .primaries()
        .get()
        .route(key.object().function())
        .refusal()
        .or(() -> scope.readOnly().refusal(key))
        .or(scope.durability()::refusal);
  }

  /** Returns the refusal of a change to all of an object, if the node's certificate makes any part of it read-only. */
  public Optional<Refused> readOnlyRefusal(ObjectKey object) {
    return scope.readOnly().refusal(object);
  }

  /** Lists the CRDTs of an object that have content. Fails with a {@link LimitException} if the list would not fit into the heap. */
  public CompletableFuture<List<CrdtKey>> list(ObjectKey object) {
    return scan(() -> {
      long nowMs = scope.clock().millis();
      long max = LISTED_PER_REPLICA * Math.min(Integer.MAX_VALUE, scope.heap().spareReplicas());
      return table
          .scans()
          .keys(
              object,
              replica -> CrdtTable.isListed(replica, nowMs),
              Math.max(Listing.MIN_LISTED, max));
    });
  }

  /** Returns the synchronous access to databases. Only their event loop may use it. */
  public Databases databases() {
    return databases;
  }

  /** Returns the tombstones that this node has dropped and still remembers. */
  public Collected droppedTombstones() {
    return scope.collected();
  }

  public CrdtTable table() {

    return table;
  }

  /** Applies a local function's operation, and renews the function's lease. */
  public void submit(CrdtKey key, Operation operation) {
    submit(key, operation, null);
  }

  /** Applies an operation in a client's restore mode, or in the node's if that is null. */
  public void submit(CrdtKey key, Operation operation, @Nullable RestoreMode mode) {
    int steps =
        operation instanceof Operation.Stepwise stepwise ? stepwise.stepList().size() : 1;
    shard(key.object()).submit(key.object(), new Request.OnCrdt(key, operation, steps, mode));
  }

  /** See {@link io.miso.node.operation.NodeOperations#batch}. */
  public void batch(
      ObjectKey object, List<BatchStep> steps, CompletableFuture<BatchOutcome> reply) {
    batch(object, steps, null, reply);
  }

  /** Applies a batch in a client's restore mode, or in the node's if that is null. */
  public void batch(
      ObjectKey object,
      List<BatchStep> steps,
      @Nullable RestoreMode mode,
      CompletableFuture<BatchOutcome> reply) {
    shard(object).submit(object, new Batch(steps).request(mode, reply));
  }

  /** See {@link io.miso.node.operation.NodeOperations#transact}. */
  public <T> void transact(
      ObjectKey object,
      Collection<String> names,
      boolean writes,
      @Nullable RestoreMode mode,
      Function<Transaction, T> body,
      CompletableFuture<T> reply) {
    shard(object)
        .submit(
            object,
            ObjectTransaction.request(
                new LinkedHashSet<>(names), writes, mode, body::apply, reply));
  }

  /**
   * Completes once a name is in memory and fetched from peers, or once the whole object is fetched
   * if the name is empty. In storage mode {@code sync}, the peers' states are on disk by then.
   */
  public CompletableFuture<Void> ensureRestored(ObjectKey object, String name) {
    return ensureRestored(object, name, null);
  }

  /** Runs the initial fetch in a client's restore mode, or in the node's if that is null. */
  public CompletableFuture<Void> ensureRestored(
      ObjectKey object, String name, @Nullable RestoreMode mode) {
    CompletableFuture<Void> reply = new CompletableFuture<>();
    fetch(object, name, mode, reply, same -> completeWhenVisible(reply));
    return reply;
  }

  /** Fetches a whole object, for a request that needs all its names. If the peers' answer is late, this continues like {@link #ensureCaughtUp}. */
  public CompletableFuture<Void> ensureComplete(ObjectKey object, @Nullable RestoreMode mode) {
    CompletableFuture<Void> reply = new CompletableFuture<>();
    fetch(object, Backlog.WHOLE_OBJECT, mode, reply, core -> {
      if (core.wasObjectFetchLate) {
        whenCaughtUp(object.function(), reply);
      } else {
        completeWhenVisible(reply);
      }
    });
    return reply;
  }

  /** Completes once this node has caught up on a function that it runs. Fails with an {@link UnavailableException} if that takes more than a few seconds. */
  public CompletableFuture<Void> ensureCaughtUp(String function) {
    CompletableFuture<Void> reply = new CompletableFuture<>();
    whenCaughtUp(function, reply);
    return reply;
  }

  private void whenCaughtUp(String function, CompletableFuture<Void> reply) {
    scope.replication().awaitCatchUp(function, isCaughtUp -> {
      if (isCaughtUp) {
        completeWhenVisible(reply);
      } else {
        reply.completeExceptionally(new UnavailableException(Listing.CATCHING_UP.message()));
      }
    });
  }

  private void fetch(
      ObjectKey object,
      String name,
      @Nullable RestoreMode mode,
      CompletableFuture<Void> reply,
      Consumer<ObjectCore> fetched) {
    shard(object).submit(object, Request.of(reply, core -> {
      core.backlog().whenAdmitted(List.of(name), Request.of(reply, fetched).in(mode), false);
      core.release();
    }));
  }

  private void completeWhenVisible(CompletableFuture<Void> reply) {
    if (scope.durability().isStrict()) {
      scope.durability().whenSafe(isSafe -> reply.complete(null));
    } else {
      reply.complete(null);
    }
  }

  /** Returns a future that completes once all changes so far are on disk, or their commit has failed. */
  public CompletableFuture<Void> afterCommit() {
    CompletableFuture<Void> attempted = new CompletableFuture<>();
    scope.durability().whenSafe(isSafe -> attempted.complete(null));
    return attempted;
  }

  /** Runs an action, which must only send a message, once every event loop has finished what it is doing now. */
  public void afterRunningWork(Runnable action) {
    Runnable next = Countdowns.of(shards.length, action);
    for (Shard shard : shards) {
      shard.tell(next);
    }
  }

  /** Runs an action, which must only send a message, once every change that has been announced is on disk, and has its number. */
  public void whenNumbered(Runnable action) {
    afterRunningWork(() -> scope.durability().whenSaved(action));
  }

  /** Runs the long work of an audit, on a worker that no caller waits for. */
  public void runAudit(Runnable work) {
    auditor.tell(() -> {
      try {
        work.run();
      } catch (NodeLeftException closed) {
        LOG.debug("an audit ends because the node is stopping");
      } catch (DamagedReplicaException lostPage) {
        LOG.warn("an audit has failed: {}", lostPage.getMessage());
      }
    });
  }

  /** Runs work that may read the disk on a worker. */
  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  public <T> CompletableFuture<T> scan(Supplier<T> work) {
    CompletableFuture<T> scan = CompletableFuture.supplyAsync(work, workers.scanner()::tell);
    scans.add(scan);
    if (scannerStopped) {
      scan.completeExceptionally(new NodeLeftException());
    }
    return scan.whenComplete((result, failure) -> scans.remove(scan));
  }

  /** Starts a watch once its replicas are fetched and in memory. They are not evicted while it lasts. */
  public Watch watch(ObjectKey object, WatchedNames names, Runnable ready) {
    return watch(object, names, null, ready);
  }

  /** Starts a watch in a client's restore mode, or in the node's if that is null. */
  public Watch watch(
      ObjectKey object, WatchedNames names, @Nullable RestoreMode mode, Runnable ready) {
    Watch watch = table.watch(object, names, ready);
    CompletableFuture<Void> loaded = new CompletableFuture<>();
    watch.beginAfter(loaded);
    ensureRestored(object, names.oneName(), mode)
        .thenRun(() -> shard(object)
            .enqueue(object, Request.of(loaded, core -> new WatchLoad(core, loaded).start(names))))
        .exceptionally(failure -> {
          loaded.completeExceptionally(failure);
          return null;
        });
    return watch;
  }

  /**
   * Loads names, and passes them to a visitor in groups that fit into memory. Unlike a transaction, this asks no peer. One commit has all changes to a group.
   *
   * @param visitor returns false to skip the remaining names
   * @param done must only send a message
   */
  public void visit(
      ObjectKey key, List<String> names, Predicate<LoadedNames> visitor, Runnable done) {
    onObject(
        key,
        object -> object.whenLoaded(names, Purpose.REQUEST, (loaded, rest) -> {
          LoadedNames group = new LoadedNames(object, loaded);
          AtomicBoolean continues = new AtomicBoolean();
          scope.durability().atOnce(() -> continues.set(visitor.test(group)));
          group.release();
          if (continues.get() && !rest.isEmpty()) {
            visit(key, rest, visitor, done);
          } else {
            done.run();
          }
        }));
  }

  /** Joins states that this node does not acknowledge. */
  public void join(Collection<Incoming> states, Runnable joined) {
    join(states, JoinReport.NONE, joined);
  }

  /**
   * Joins the states of one frame. A transaction sees all or none of those for its object, unless their evicted replicas do not fit into memory together.
   *
   * @param report is complete before {@code joined} runs
   */
  public void join(Collection<Incoming> states, JoinReport report, Runnable joined) {
    Map<Shard, ShardJoin> parts = new LinkedHashMap<>();
    for (Incoming state : states) {
      parts.computeIfAbsent(shard(state.key().object()), ShardJoin::new).add(state);
    }
    Runnable next = Countdowns.of(parts.size() + 1, joined);
    parts.values().forEach(part -> part.start(report, next));
    next.run();
  }

  /**
   * Applies the records of a primary's journal to a frozen function. A commit may have only some of them.
   *
   * @param result completes with false if a record met damage
   */
  public void replay(List<Incoming> records, CompletableFuture<Boolean> result) {
    Map<ObjectKey, List<Incoming>> byObject = new LinkedHashMap<>();
    for (Incoming record : records) {
      byObject.computeIfAbsent(record.key().object(), same -> new ArrayList<>()).add(record);
    }
    AtomicBoolean isWhole = new AtomicBoolean(true);
    Runnable next = Countdowns.of(byObject.size() + 1, () -> result.complete(isWhole.get()));
    byObject.forEach((key, own) -> onObject(
        key,
        object ->
            ObjectReplay.start(object, own, this::afterRepair, () -> isWhole.set(false), next)));
    next.run();
  }

  /** Removes replicas of a frozen function, and leaves no tombstones. */
  public void erase(List<CrdtKey> keys, Runnable done) {
    Map<ObjectKey, List<CrdtKey>> byObject = new LinkedHashMap<>();
    keys.forEach(
        key -> byObject.computeIfAbsent(key.object(), same -> new ArrayList<>()).add(key));
    Runnable next = Countdowns.of(byObject.size() + 1, done);
    byObject.forEach((key, own) -> onObject(key, object -> ObjectErasure.start(object, own, next)));
    next.run();
  }

  /** Gives rights of a bounded counter to a peer. Without content there is nothing to give. */
  public void give(CrdtKey key, GiveRights gift) {
    CrdtHandle counter = table.here(key);
    if (counter != null && counter.hasContent()) {
      onObject(key.object(), object -> object.apply(new Request.OnCrdt(key, gift, 1)));
    } else {
      gift.reply().complete(null);
    }
  }

  /**
   * Reports the id under which a bounded counter receives rights, and assigns one if necessary.
   *
   * @param claimed receives null if the counter has no content or is read-only, or the node is leaving; it must only send a message
   */
  public void claimId(CrdtKey key, Consumer<@Nullable ReplicaId> claimed) {
    onObject(key.object(), object -> {
      Replica replica = object.find(key);
      claimed.accept(
          replica != null
                  && replica.hasContent()
                  && !object.shard().balancer.isLeaving()
                  && !replica.updater().isReadOnly()
              ? replica.updater().claim()
              : null);
      object.release();
    });
  }

  /** Handles a peer's offer of its rights in a bounded counter. */
  public void offered(CrdtKey key, NodeId peer) {
    ifInMemory(key, replica -> {
      CrdtCore counter = CrdtCore.withRights(replica);
      if (counter != null) {
        counter.handle(new Rights.Offered(peer));
      }
    });
  }

  /** Offers the rights of all bounded counters to peers. Completes once they have taken them, or if there is no peer. */
  public CompletableFuture<Void> handOverRights() {
    for (Shard shard : shards) {
      shard.tell(shard.balancer::leave);
    }
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (String function : table.functions()) {
      table.forEachHere(function, handle -> {
        if (handle.type() == CrdtType.BOUNDED_COUNTER && handle.hasContent()) {
          CrdtKey key = handle.key();
          CompletableFuture<Void> handedOver = new CompletableFuture<>();
          all.add(handedOver);
          onObject(key.object(), object -> {
            Replica replica = object.find(key);
            CrdtCore counter = replica == null ? null : CrdtCore.withRights(replica);
            if (counter == null) {
              handedOver.complete(null);
            } else {
              counter.handle(new Rights.Leave(handedOver));
            }
            object.release();
          });
        }
      });
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
  }

  /** Forgets a session's results for a CRDT, up to a number. */
  public void confirmed(CrdtKey key, SessionId session, long number) {
    CrdtHandle handle = table.here(key);
    SessionRecords records = handle == null ? null : handle.sessions();
    if (handle != null && records != null) {
      records.confirmed(session, number);
    }
    // The results may have been all that kept the replica, or may be moving to its successor.
    if (handle == null || !handle.hasContent()) {
      ifInMemory(key, replica -> {
        Optional.ofNullable(replica.sessions()).ifPresent(own -> own.confirmed(session, number));
        replica.object().settle(replica);
      });
    }
  }

  /** Forgets the result of a session's request. An empty name stands for all CRDTs of the object. */
  public void confirmed(ObjectKey key, String name, SessionRequest request) {
    Shard shard = shard(key);
    shard.tell(() -> {
      ObjectCore object = shard.find(key);
      if (object == null) {
        return;
      }
      Consumer<CrdtHandle> forget = handle -> {
        SessionRecords records = handle.sessions();
        if (records != null) {
          records.confirmed(request);
          object.reconsider((Replica) handle);
        }
      };
      if (name.isEmpty()) {
        object.walk(same -> true, slice -> slice.forEach(forget), () -> {});
      } else {
        object.replicas.ofName(name).forEach(forget);
      }
    });
  }

  /** Forgets all records of a session. */
  public void sessionOver(SessionId session) {
    for (Shard shard : shards) {
      shard.tell(() -> shard.sessions.end(session));
    }
  }

  /** Forgets the records of all sessions that fail the test. */
  public void retainSessions(Predicate<SessionId> isKnown) {
    for (Shard shard : shards) {
      shard.tell(() -> shard.sessions.retain(isKnown));
    }
  }

  /**
   * Hands an object's pending changes to replication without waiting for the interval.
   *
   * @param crdt the only CRDT to flush; null for all
   * @param flushed runs once the changes are on disk and handed over; it must only send a message
   */
  public void flush(ObjectKey key, @Nullable CrdtKey crdt, Runnable flushed) {
    Shard shard = shard(key);
    shard.tell(() -> {
      ObjectCore known = shard.find(key);
      if (known == null) {
        flushed.run();
      } else {
        Shard.route(known, object -> {
          object.flush(crdt);
          scope.durability().whenSaved(flushed);
        });
      }
    });
  }

  /**
   * Reads the states of all types under a name, and hands replication the pending changes of other names that a peer must get first.
   *
   * @param flushed receives the name's states in memory at the time of the flush, which are then on disk
   */
  public void flushName(ObjectKey key, String name, Consumer<Map<CrdtKey, Published>> flushed) {
    onObject(key, object -> {
      Map<CrdtKey, Published> states = object.flushName(name);
      object.release();
      scope.durability().whenSaved(() -> flushed.accept(states));
    });
  }

  /** Hands a function's pending changes to replication, and completes once that is done. */
  public CompletableFuture<Void> flush(String function) {
    CompletableFuture<Void> flushed = new CompletableFuture<>();
    Runnable next = Countdowns.of(
        shards.length, () -> scope.durability().whenSaved(() -> flushed.complete(null)));
    for (Shard shard : shards) {
      shard.tell(() -> shard.walk(
          function, ObjectCore::hasUnsent, slice -> UnsentChanges.send(shard, slice), next));
    }
    return flushed;
  }

  /**
   * Hands the pending changes in some functions' databases to replication.
   *
   * @param flushed runs once the changes are on disk and handed over; it must only send a message
   */
  public void flushDatabases(Collection<String> functions, Runnable flushed) {
    Shard shard = shards[Databases.LOOP];
    shard.tell(() -> {
      for (String function : functions) {
        for (int index = 0; index < ObjectKey.DATABASES; index++) {
          ObjectCore database = shard.find(ObjectKey.database(function, index));
          if (database != null) {
            UnsentChanges.sendAll(database);
          }
        }
      }
      scope.durability().whenSaved(flushed);
    });
  }

  /** Receives the result of {@link #mark}. */
  public interface Marked {
    /**
     * Runs on any thread, and must not block.
     *
     * @param number peers can see every change up to this number
     * @param shipped replication has the function's local changes up to this number, as far as a peer needed them
     */
    void accept(long number, long shipped);
  }

  /** Finds out up to which number replication has a function's changes. By then, peers can also see every change that was made before this call. */
  public void mark(String function, Marked marked) {
    long number = table.numbers().cut();
    AtomicLong shipped = new AtomicLong(number);
    // Changes that have left their debouncer reach replication after a commit.
    Runnable next = Countdowns.of(
        shards.length,
        () -> scope.durability().whenSaved(() -> marked.accept(number, shipped.get())));
    for (Shard shard : shards) {
      shard.tell(() -> {
        shipped.accumulateAndGet(shard.mark(function, number), Math::min);
        next.run();
      });
    }
  }

  /** Marks a function's replicas as stale, because it no longer runs here. Their next use fetches them again. */
  public void unrestore(String function) {
    int era = table.nextEra(function);
    for (Shard shard : shards) {
      shard.tell(() -> shard.forgetFetches(function, era));
    }
  }

  /** Sends the changes that wait for a function's previous replication interval. */
  public void intervalChanged(String function) {
    var unused = flush(function);
  }

  /** Sends the changes that wait for a CRDT's previous replication interval. */
  public void intervalChanged(CrdtKey key) {
    flush(key.object(), key, () -> {});
  }

  /** Returns the replica if it has an actor, and otherwise null. */
  public @Nullable CrdtHandle active(CrdtKey key) {
    return table.here(key) instanceof Replica replica && replica.state() == LifeCycle.ACTIVE
        ? replica
        : null;
  }

  /** Returns the state of a replica, as an event loop last left it. For diagnostics and tests; may read the disk. */
  public LifeCycle lifeCycle(CrdtKey key) {
    if (table.here(key) instanceof Replica replica) {
      return replica.state();
    }
    return table.isEvicted(key) ? LifeCycle.EVICTED : LifeCycle.ABSENT;
  }

  private void onObject(ObjectKey key, Consumer<ObjectCore> work) {
    Shard shard = shard(key);
    shard.tell(() -> Shard.route(shard.open(key), work));
  }

  private void ifInMemory(CrdtKey key, Consumer<Replica> work) {
    Shard shard = shard(key.object());
    shard.tell(() -> {
      ObjectCore object = shard.find(key.object());
      Replica replica = object == null ? null : object.find(key);
      if (replica != null) {
        work.accept(replica);
      }
    });
  }

  private Shard shard(ObjectKey object) {
    return shards[Shard.indexOf(object, shards.length)];
  }
}
