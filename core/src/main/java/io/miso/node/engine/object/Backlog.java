package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.PagedState;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.replica.PreparedRemoval;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.HeapEstimate;
import io.miso.node.engine.table.Replication;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.table.StoredName;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.RestoreMode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one object that wait: for a replica to be loaded from disk, for its initial fetch
 * from peers, for memory, or for a large removal. The requests for one name run in the order of their arrival.
 */
public final class Backlog {
  /** The name that stands for the whole object in a fetch. */
  public static final String WHOLE_OBJECT = "";

  /** A packed state of at most this many bytes is decoded on the event loop. */
  private static final long MAX_DECODED_ON_LOOP = 16 * 1024;

  private static final Refused INCOMPLETE = new Refused(
      Reason.UNAVAILABLE,
      "",
      "this node has lost data in a damaged data directory, and no peer that has the function has answered. "
          + "Try again once a peer is connected, or see 'miso status' on this node");

  private static final Refused NO_HEAP = new Refused(
      Reason.LIMIT,
      "",
      "cannot load this CRDT from disk: the heap is full (miso.limits.heap) of data that cannot be evicted. "
          + "Try again in a minute, or raise -Xmx");

  private static final class Name {
    private Deque<Request> requests = new ArrayDeque<>(1);

    /** Peers' states need only the load. They must not wait for a fetch, because they are its response. */
    private final List<Runnable> afterLoad = new ArrayList<>(0);

    private boolean loading;

    /** The disk need not be asked again. */
    private boolean loaded;

    private boolean fetching;
    private boolean throttled;

    /** Remembers a completed fetch while the name has no replica. */
    private boolean fetched;

    /** The requests have waited long enough for memory. */
    private boolean overdue;

    /** Set if the name's stored state cannot be read. Requests are refused unless their fetch repairs it. */
    private @Nullable StoredName damaged;

    private boolean keepsDamage;

    /** While above 0, the name's replicas stay in memory. */
    private int pins;

    /** Set while the request runs that has waited for it. */
    private @Nullable PreparedRemoval prepared;

    private boolean isBlocked() {
      return loading || fetching || throttled;
    }
  }

  /** @param evicted the number of the object's evicted replicas, if it was not known */
  private record Loaded(int evicted, StoredName name) {}

  private final ObjectCore object;
  private final Shard shard;
  private final Map<String, Name> names = new HashMap<>(2);

  Backlog(ObjectCore object) {
    this.object = object;
    this.shard = object.shard();
  }

  boolean has(String name) {
    return !names.isEmpty() && names.containsKey(name);
  }

  boolean isEmpty() {
    return names.isEmpty();
  }

  /** Returns true if a peer's state for the name has to wait for a load, or must pin the name to repair it. */
  boolean isLoadingOrDamaged(String name) {
    Name entry = names.isEmpty() ? null : names.get(name);
    return entry != null && (entry.loading || entry.damaged != null);
  }

  /** Returns true if a fetch of the name has just completed. */
  boolean wasFetched(String name) {
    Name entry = names.get(name);
    return entry != null && entry.fetched;
  }

  /** Keeps the fetch status of a name whose last replica leaves memory. */
  void removed(Replica replica) {
    Name entry = names.get(replica.key().name());
    if (entry != null) {
      entry.fetched = replica.isFetched();
    }
  }

  void forgetFetches(String function) {
    if (object.function.name.equals(function)) {
      names.values().forEach(entry -> entry.fetched = false);
    }
  }

  /**
   * Returns true if a request for the name can run now. Otherwise the request is queued or refused.
   *
   * @param writes true if the request has to wait while memory is short
   */
  public boolean admit(String name, Request request, boolean writes) {
    Name entry = names.get(name);
    if (entry == null || !entry.isBlocked()) {
      if (!isLoaded(name) && needsWorker(object, name)) {
        if (!shard.throttle.holdsLoad(object, name)) {
          entry = load(name, null);
        } else if (entry == null || !entry.overdue) {
          entry = throttle(name);
        } else {
          request.refuse(NO_HEAP);
          return false;
        }
      } else if (needsUnreachablePeer(name)) {
        request.refuse(INCOMPLETE);
        return false;
      } else if (!object.isFetched(name) && !fetchesAtOnce(name, request)) {
        if (shard.fetches >= Shard.MAX_FETCHES) {
          request.refuse(new Refused(
              Reason.BUSY,
              "",
              "too many operations are waiting for an initial fetch from peers; try again"));
          return false;
        }
        entry = fetch(name, mode(name, request));
      } else if (entry != null && entry.damaged != null) {
        request.refuse(requireNonNull(refusalOfDamage(name)));
        return false;
      } else if (writes
          && (entry == null || !entry.overdue)
          && shard.throttle.mayHold()
          && shard.throttle.holds(object, name)) {
        entry = throttle(name);
        entry.loaded = true;
      } else {
        return true;
      }
    }
    if (entry.requests.size() < shard.scope.settings().limits().stashedOperations()) {
      entry.requests.add(request);
      shard.scope.observer().waits(entry.requests.size());
    } else {
      request.refuse(shard.scope.queueFull(
          entry.requests.size(),
          entry.fetching ? "the initial fetch of this CRDT" : "this node's disk or memory"));
    }
    return false;
  }

  /** Queues a request behind those that wait for a name. Returns false if none does. */
  boolean append(String name, Request request) {
    Name entry = names.get(name);
    return entry != null && entry.isBlocked() && entry.requests.add(request);
  }

  /** Runs a request once it has been admitted for each of the names. They stay in memory until then. */
  public void whenAdmitted(Collection<String> all, Request request, boolean writes) {
    all.forEach(name -> entry(name).pins++);
    Countdown countdown = new Countdown(all, request);
    for (String name : all) {
      new Request() {
        @Override
        public void run(ObjectCore same) {
          if (admit(name, this, writes)) {
            countdown.next();
          }
        }

        @Override
        public @Nullable RestoreMode restoreMode() {
          return request.restoreMode();
        }

        @Override
        public void refuse(Refused refused) {
          countdown.refused = refused;
          countdown.next();
        }
      }.run(object);
    }
    countdown.next();
  }

  private final class Countdown {
    private final Collection<String> all;
    private final Request request;
    private int left;
    private @Nullable Refused refused;

    private Countdown(Collection<String> all, Request request) {
      this.all = all;
      this.request = request;
      this.left = all.size() + 1;
    }

    private void next() {
      if (--left == 0) {
        // A name may have lost a page while the request waited for another.
        for (String name : all) {
          refused = refused == null ? refusalOfDamage(name) : refused;
        }
        if (refused == null) {
          request.run(object);
        } else {
          request.refuse(refused);
        }
        all.forEach(Backlog.this::unpin);
      }
    }
  }

  /** Loads a pinned name for a group, unless there is no room. The action runs afterwards in either case. */
  void tryLoad(String name, LoadGroup group, Runnable action) {
    if (isInMemory(name)) {
      action.run();
    } else {
      load(name, group).afterLoad.add(action);
    }
  }

  /** Returns true if a pinned name can be used without a worker. */
  boolean isInMemory(String name) {
    Name entry = entry(name);
    return !entry.loading && (entry.loaded || !isOffHeap(object, name));
  }

  /** Returns null unless the name was just found to be damaged. */
  @Nullable
  public StoredName damaged(String name) {
    Name entry = names.get(name);
    return entry == null ? null : entry.damaged;
  }

  /** Returns null unless the name is {@link #damaged}. */
  private @Nullable Refused refusalOfDamage(String name) {
    StoredName damaged = damaged(name);
    return damaged == null ? null : requireNonNull(damaged.damage()).refusal();
  }

  /** Remembers damage under a name that has replicas in memory, and therefore will not be read again. */
  void keepDamaged(String name, StoredName damaged) {
    Name entry = entry(name);
    entry.damaged = damaged;
    entry.pins += entry.keepsDamage ? 0 : 1;
    entry.keepsDamage = true;
  }

  /** Admits requests again. The caller has pinned the name. */
  void repaired(String name) {
    Name entry = requireNonNull(names.get(name));
    entry.damaged = null;
    entry.pins -= entry.keepsDamage ? 1 : 0;
    entry.keepsDamage = false;
  }

  /** Keeps a name in memory until the returned action runs. */
  public Runnable pin(String name) {
    entry(name).pins++;
    return () -> unpin(name);
  }

  private boolean needsUnreachablePeer(String name) {
    return shard.scope.durability().isIncomplete()
        && !object.isFetched(name)
        && !shard.scope.table().ordered().contains(object.key().function())
        && !shard.scope.replication().canAskHolder(object.key().function());
  }

  private RestoreMode mode(String name, Request request) {
    return FetchRules.mode(object, name, request, damaged(name) != null);
  }

  /** Returns true if the request need not wait for a peer. The name then counts as fetched, unless the request is a blind write. */
  private boolean fetchesAtOnce(String name, Request request) {
    RestoreMode mode = mode(name, request);
    // An incomplete node must not serve a name for which no peer was asked.
    if (shard.scope.durability().isIncomplete()
        || !shard.scope.replication().restoresAtOnce(object.function.name, mode)) {
      return false;
    }
    if (mode != RestoreMode.READS && !name.equals(WHOLE_OBJECT)) {
      object.fetched(name);
    } else if (request instanceof Request.OnCrdt write && object.any(name) == null) {
      shard.backgroundFetches.add(write.key());
    }
    return true;
  }

  /** Returns true if an admitted request leaves a new name's fetch for later. */
  boolean defersFetch(String name, Request request) {
    return !object.isFetched(name) && mode(name, request) == RestoreMode.READS;
  }

  private boolean isLoaded(String name) {
    Name entry = names.get(name);
    return entry != null && entry.loaded;
  }

  /** Like {@link #isOffHeap}, for a local request, which may also need the indexes of the state. */
  public static boolean needsWorker(ObjectCore object, String name) {
    CrdtHandle replica = object.any(name);
    return replica == null ? isOffHeap(object, name) : isSlowToUse(replica.published());
  }

  /** Returns true if using the name takes a disk read or a long decoding. */
  static boolean isOffHeap(ObjectCore object, String name) {
    CrdtHandle replica = object.any(name);
    return replica == null
        ? !name.equals(WHOLE_OBJECT) && object.scope().table().needsDisk(object.replicas, name)
        : isSlowToUnpack(replica.published());
  }

  /** Returns true if a worker has to decode or index the state before a local request uses it. Later states inherit the indexes. */
  public static boolean isSlowToUse(Published state) {
    return isSlowToUnpack(state)
        || (state.weight() > CrdtHandle.MAX_INDEXED_BY_READER
            && PagedState.needsIndex(state.state()));
  }

  private static boolean isSlowToUnpack(Published state) {
    return state.isPacked() && state.weight() > MAX_DECODED_ON_LOOP;
  }

  /** @param group null for a single request, which must not wait behind bulk loads */
  private Name load(String name, @Nullable LoadGroup group) {
    Name entry = entry(name);
    if (!entry.loading) {
      entry.loading = true;
      CrdtHandle packed = object.any(name);
      boolean needsCount = !object.replicas.knowsEvicted();
      shard.offload(
          group == null ? shard.workers.loader() : shard.workers.bulkLoader(),
          () -> packed == null ? read(name, needsCount, group) : unpack(packed),
          loaded -> {
            entry.loading = false;
            loaded.ifPresent(some -> install(name, entry, some));
            resume(name, entry);
          });
    }
    return entry;
  }

  /**
   * Has a worker compute a removal for an admitted request, and then runs that request. The name's other requests and joins wait as for a load, so that
   * its state stays the same. Returns false, and does nothing, if they already wait for something else.
   */
  public boolean prepare(String name, PreparedRemoval removal, Request request) {
    Name entry = entry(name);
    if (entry.isBlocked()) {
      return false;
    }
    entry.loading = true;
    entry.requests.addFirst(request);
    shard.offload(shard.workers.bulkLoader(), removal::compute, computed -> {
      entry.loading = false;
      entry.pins++;
      entry.prepared = computed;
      entry.overdue = true;
      // The queue is empty if the node has refused its requests meanwhile.
      Optional.ofNullable(entry.requests.poll()).ifPresent(first -> first.run(object));
      entry.prepared = null;
      if (!entry.loading) {
        resume(name, entry);
      }
      unpin(name);
    });
    return true;
  }

  @Nullable
  PreparedRemoval prepared(String name) {
    Name entry = names.get(name);
    return entry == null ? null : entry.prepared;
  }

  /** Runs on a worker. */
  private static Optional<Loaded> unpack(CrdtHandle replica) {
    var unused = PagedState.indexed(replica.published().state());
    return Optional.of(new Loaded(0, StoredName.NONE));
  }

  /** Runs on a worker. Returns nothing if the loads that were queued earlier have taken the room. */
  private Optional<Loaded> read(String name, boolean needsCount, @Nullable LoadGroup group) {
    HeapRoom heap = shard.scope.heap();
    if (!(group == null ? heap.admitsLoads() : group.admitsLoad())) {
      return Optional.empty();
    }
    StoredReplicas stored = shard.scope.durability().stored();
    boolean isNew = needsCount && !stored.mayContain(object.key(), name);
    StoredName found = isNew ? StoredName.NONE : shard.scope.table().read(object.key(), name);
    for (SavedCrdt replica : found.replicas()) {
      long bytes = HeapEstimate.of(replica.state());
      heap.loaded(bytes);
      if (group != null) {
        group.count(bytes);
      }
    }
    return Optional.of(new Loaded(needsCount ? stored.count(object.key()) : 0, found));
  }

  private void install(String name, Name entry, Loaded loaded) {
    object.countEvicted(loaded.evicted());
    if (loaded.name().damage() == null) {
      object.install(loaded.name());
    } else {
      entry.damaged = loaded.name();
    }
    // A large state that came from disk still has to be indexed for local use.
    entry.loaded = loaded.name().replicas().isEmpty() || !needsWorker(object, name);
  }

  private Name fetch(String name, RestoreMode mode) {
    Name entry = entry(name);
    entry.fetching = true;
    entry.loaded = true;
    shard.fetches++;

    shard.scope.replication().restore(object.key(), name, mode, new Replication.FetchEnd() {
      @Override
      public void run() {
        shard.tell(() -> fetchEnded(name, entry, true));
      }

      @Override
      public void unanswered() {
        shard.tell(() -> fetchEnded(name, entry, false));
      }
    });
    return entry;
  }

  private void fetchEnded(String name, Name entry, boolean isAnswered) {
    // The state of an incomplete node may be out of date.
    boolean mayServe = isAnswered || !shard.scope.durability().isIncomplete();
    if (name.equals(WHOLE_OBJECT)) {
      object.wasObjectFetchLate = !isAnswered;
    }
    shard.fetches--;
    entry.fetching = false;
    if (mayServe) {
      entry.fetched = true;
      object.fetched(name);
    }
    resume(
        name,
        entry,
        mayServe ? request -> request.run(object) : request -> request.refuse(INCOMPLETE));
  }

  private Name throttle(String name) {
    Name entry = entry(name);
    entry.throttled = true;
    shard.throttle.add(object, name);
    return entry;
  }

  /** Ends a wait for memory. */
  void release(String name) {
    Name entry = requireNonNull(names.get(name));
    entry.throttled = false;
    entry.overdue = true;
    resume(name, entry);
  }

  /** Runs the waiting work again. Requests that still cannot run queue up again, in the same order. */
  private void resume(String name, Name entry) {
    resume(name, entry, request -> request.run(object));
  }

  private void resume(String name, Name entry, Consumer<Request> action) {
    entry.pins++;
    if (!entry.loading && !entry.afterLoad.isEmpty()) {
      List<Runnable> joins = List.copyOf(entry.afterLoad);
      entry.afterLoad.clear();
      joins.forEach(Runnable::run);
    }
    Deque<Request> requests = entry.requests;
    entry.requests = new ArrayDeque<>(0);
    requests.forEach(action);
    entry.overdue = false;
    unpin(name);
  }

  void refuseAll(Refused refused) {
    for (Name entry : List.copyOf(names.values())) {
      while (!entry.requests.isEmpty()) {
        entry.requests.remove().refuse(refused);
      }
    }
  }

  private Name entry(String name) {
    if (names.isEmpty()) {
      shard.waiting.add(this);
    }
    return names.computeIfAbsent(name, same -> new Name());
  }

  private void unpin(String name) {
    Name entry = requireNonNull(names.get(name));
    if (--entry.pins == 0 && !entry.isBlocked()) {
      names.remove(name);
      if (names.isEmpty()) {
        shard.waiting.remove(this);
      }
      // An absent replica would remember the fetch, and hide the damage.
      object.noLongerWaiting(name, entry.fetched && entry.damaged == null);
    }
  }
}
