package io.miso.node.engine.object;

import io.miso.node.engine.loop.Actor;
import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.loop.LoopClock;
import io.miso.node.engine.loop.LoopPlace;
import io.miso.node.engine.loop.Workers;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.RecordCodec;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.NameHasher;
import io.miso.node.engine.table.ObjectReplicas;
import io.miso.node.engine.table.ObjectTable;
import io.miso.node.engine.table.ReplicaSet;
import io.miso.node.engine.types.NameFields;
import io.miso.node.function.FunctionUse;
import io.miso.node.function.FunctionUses;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.EventLoop;
import io.miso.node.runtime.Mailbox;
import io.miso.node.settings.Limit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one event loop. The shard's actor supervises the active objects and runs the
 * passivated ones. Only {@link #submit}, {@link #enqueue}, {@link #tell}, {@link #tellEach}, {@link #isStopped} and {@link #owns} are
 * thread-safe; everything else belongs to the loop.
 */
public final class Shard {
  /** The index of the event loop that has all databases. */
  public static final int DATABASE_LOOP = 0;

  /** Names whose initial fetch is in flight. */
  static final int MAX_FETCHES = 100_000;

  private static final int EXPIRY_SLICE = 100;
  private static final int ELEMENTS_PER_TASK = 250;
  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIGHT_INTERVAL = Duration.ofMillis(500);
  static final Refused STOPPED = new Refused(Reason.UNAVAILABLE, "", "this node is shutting down");

  /** Learns of each new version of a replica, on the loop. */
  public interface Listener {
    void published(Replica replica, Published before, Published after);
  }

  /** The objects of one function in this shard. */
  public static final class Function {
    final Shard shard;
    public final String name;
    final FunctionUse use;
    final UnsentNumbers unsent = new UnsentNumbers();

    /** The tombstones, and the absent replicas that hold a session's results. A sweep finds them without walking all names. */
    public final ReplicaSet collectable = new ReplicaSet();

    private final ObjectTable objects = new ObjectTable();

    /** The current {@link CrdtTable#era}. Fetches of earlier eras are void. Any thread reads it. */
    volatile int era;

    private Function(Shard shard, String name, FunctionUse use) {
      this.shard = shard;
      this.name = name;
      this.use = use;

      this.era = shard.scope.table().era(name);
    }

    /** The iterator tolerates changes, and may return objects that were removed meanwhile. */
    public Iterator<ObjectCore> objects() {
      Iterator<ObjectReplicas> all = objects.iterator();
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          return all.hasNext();
        }

        @Override
        public ObjectCore next() {
          return (ObjectCore) all.next().owner();
        }
      };
    }
  }

  public final EngineScope scope;
  public final Workers workers;
  public final LoopClock clock;
  final ReplicaUpdater.Scope updates;
  public final Actor<Runnable> actor;
  final Mailbox<Runnable> mailbox;
  final ExpiryQueue expiries;
  final SendSchedule schedule;
  final Throttle throttle;
  public final Eviction eviction;
  final UnseenReplicas unseen;

  public final Balancer balancer = new Balancer(this);
  final DroppedReplicas dropped = new DroppedReplicas(this);
  final AbsentNames absent = new AbsentNames();
  final BackgroundFetches backgroundFetches = new BackgroundFetches(this);
  final NameHasher hasher = new NameHasher();
  final RecordCodec records = new RecordCodec();
  public final TypeConflicts conflicts = new TypeConflicts();
  public final SessionIndex sessions;
  final Set<ActiveObject> active = new LinkedHashSet<>();
  final Set<Backlog> waiting = new LinkedHashSet<>();
  final List<LargeJoin> largeJoins = new ArrayList<>();
  final Map<Duration, Set<Debouncer>> runningDebouncers = new HashMap<>();
  final ActorBudget budget;
  int fetches;

  /** Every change that the loop makes from now on gets a higher number. */
  long lastMark = ChangeNumbers.NONE;

  private final int index;
  private final int shards;
  private final FunctionUses uses;
  private final EventLoop loop;
  private final Map<String, Function> functions = new HashMap<>();
  private final Map<Duration, Debouncer> debouncers = new HashMap<>();

  private final Inbox inbox = new Inbox(this);

  private volatile boolean stopped;
  private @Nullable Listener listener;

  // The last lookup, because consecutive requests mostly use the same object.
  private @Nullable ObjectKey lastKey;
  private @Nullable ObjectCore lastFound;

  public Shard(
      LoopPlace place,
      EngineScope scope,
      FunctionUses uses,
      Workers workers,
      java.util.function.Function<Shard, Eviction> evictionOf) {
    this.index = place.index();
    this.shards = place.count();
    this.budget = new ActorBudget(scope.settings().engine());
    this.scope = scope;
    this.uses = uses;
    this.workers = workers;
    this.clock = new LoopClock(scope.clock());
    this.updates = scope.forLoop(clock);
    this.actor = new Actor<>(clock, new Tasks());
    this.expiries = new ExpiryQueue(clock);
    this.schedule = new SendSchedule(scope, clock);
    this.throttle = new Throttle(this);
    this.sessions = new SessionIndex();

    this.unseen = new UnseenReplicas(scope.births(), scope.replication());
    this.eviction = evictionOf.apply(this);
    startTimers();
    this.loop = place.loop();
    this.mailbox = place.starter().apply(actor::started);
  }

  private void startTimers() {
    actor.tellEvery("sweep", scope.sweepInterval(), eviction::start);
    actor.tellEvery("tight", TIGHT_INTERVAL, () -> {
      if (scope.heap().isTight()) {
        eviction.start();
      }
    });
    actor.tellEvery("expire", EXPIRY_INTERVAL, () -> expire(() -> {}));
    Duration idle = scope.settings().functions().idleAfter();
    actor.tellEvery(
        "absent",
        idle.compareTo(EXPIRY_INTERVAL) < 0 ? EXPIRY_INTERVAL : idle,
        absent::forgetUnused);
  }

  public static int indexOf(ObjectKey key, int shards) {
    if (shards == 1 || key.isOnDatabaseLoop()) {
      return DATABASE_LOOP;
    }
    // The multiplication spreads ids that differ only in their last characters.
    return Math.floorMod((key.objectId().hashCode() * 0x9E3779B9) >>> 16, shards);
  }

  public boolean owns(ObjectKey key) {
    return indexOf(key, shards) == index;
  }

  /** Runs a local function's request: on the calling thread if the loop is idle, and otherwise through the mailbox. */
  public void submit(ObjectKey key, Request request) {
    if (!inbox.mayBypass() || !loop.tryEnter()) {
      enqueue(key, request);
      return;
    }
    try {
      clock.tick();
      run(key, request);
    } catch (RuntimeException | Error e) {
      // The state may be inconsistent, so the shard fails as it would have on its own thread.
      tell(() -> {
        throw e;
      });
      throw e;
    } finally {
      loop.exit();
    }
  }

  /** Like {@link #submit}, but always through the mailbox. */
  public void enqueue(ObjectKey key, Request request) {
    inbox.add(key, request);
  }

  public void tell(Runnable task) {
    inbox.add(task);
  }

  /** Runs an action for each element, in tasks that are short however many there are. Thread-safe. */
  <T> void tellEach(List<T> elements, Consumer<T> action) {
    for (int from = 0; from < elements.size(); from += ELEMENTS_PER_TASK) {
      List<T> slice = elements.subList(from, Math.min(elements.size(), from + ELEMENTS_PER_TASK));
      tell(() -> slice.forEach(action));
    }
  }

  /** Replaces the listener; null removes it. */
  public void listen(@Nullable Listener next) {
    listener = next;
  }

  void published(Replica replica, Published before, Published after) {
    conflicts.update(replica);
    if (listener != null) {
      listener.published(replica, before, after);
    }
  }

  boolean isStopped() {
    return stopped;
  }

  /** Runs a request at once, unless it would overtake work that the object's actor has queued. */
  void run(ObjectKey key, Request request) {
    Refused refused = refuseLocalUse(key);
    if (refused != null) {
      request.refuse(refused);
      return;
    }
    ObjectCore object = openForLocalUse(key);
    ActiveObject own = object.actor();
    if (own == null || !own.hasQueuedWork()) {
      request.run(object);
    } else {
      own.tell(request);
    }
  }

  /** Returns a refusal if the node has stopped, or has no room for the object's function. */
  @Nullable
  public Refused refuseLocalUse(ObjectKey key) {
    if (stopped) {
      return STOPPED;
    }
    return find(key) != null
            || functions.containsKey(key.function())
            || uses.local(key.function()).isPresent()
        ? null
        : new Refused(
            Reason.LIMIT,
            NameFields.FUNCTION,
            "function limit reached: this node has " + scope.settings().limits().functions()
                + " functions " + scope.limits().refusedBy(Limit.FUNCTIONS));
  }

  /** Like {@link #open}, and renews the function's lease. {@link #refuseLocalUse} must have returned null. */
  public ObjectCore openForLocalUse(ObjectKey key) {
    ObjectCore object = open(key);
    object.function.use.touch(clock.steadyMillis());
    return object;
  }

  /** Runs work on an object after the work that the object has queued. */
  public static void route(ObjectCore object, Consumer<ObjectCore> work) {
    ActiveObject own = object.actor();
    if (own == null) {
      work.accept(object);
    } else {
      own.tell(Request.internal(work));
    }
  }

  /** Visits a function's replicas in memory, after the work that its objects have queued; see {@link ReplicaWalk}. */
  public void walk(
      String name, Predicate<ObjectCore> isWanted, Consumer<List<Replica>> visitor, Runnable done) {
    List<ActiveObject> busy =
        active.stream().filter(each -> each.hasQueuedWork(name)).toList();
    Runnable next = Countdowns.of(busy.size() + 1, () -> {
      Function function = functions.get(name);
      Iterator<ObjectCore> objects =
          function == null ? Collections.emptyIterator() : function.objects();
      new ReplicaWalk(this, objects, isWanted, visitor, done).run();
    });
    busy.forEach(object -> object.tell(Request.internal(same -> next.run())));
    next.run();
  }

  /** Returns up to which number, at most the given one, the function's local changes have left their debouncers. */
  public long mark(String name, long number) {
    lastMark = Math.max(lastMark, number);
    Function function = functions.get(name);
    return function == null ? number : Math.min(number, function.unsent.sentUpTo());
  }

  /** Starts a new era of a function, in which each of its names needs a new fetch. */
  public void forgetFetches(String name, int era) {
    Function function = functions.get(name);
    if (function != null) {
      function.era = era;
      waiting.forEach(backlog -> backlog.forgetFetches(name));
      absent.forgetStale();
    }
  }

  @Nullable
  @SuppressWarnings("ReferenceEquality") // an equal key only costs a lookup
  public ObjectCore find(ObjectKey key) {
    if (key != lastKey || lastFound == null) {
      Function function = functions.get(key.function());
      lastKey = key;
      ObjectReplicas found = function == null ? null : function.objects.get(key.objectId());
      lastFound = found == null ? null : (ObjectCore) found.owner();
    }
    return lastFound;
  }

  /** Returns an object, and creates it if necessary. {@link ObjectCore#release} must follow. */
  public ObjectCore open(ObjectKey key) {
    ObjectCore known = find(key);
    if (known != null) {
      return known;
    }
    Function function = functions.computeIfAbsent(
        key.function(), name -> new Function(this, name, uses.joined(name)));
    ObjectCore object = new ObjectCore(function, new ObjectKey(function.name, key.objectId()));
    function.objects.add(object.replicas);

    return object;
  }

  void remove(ObjectCore object) {
    Function function = object.function;
    if (function.objects.remove(object.replicas)) {
      lastFound = null;
      scope.table().close(object.replicas);
      if (function.objects.isEmpty()) {
        functions.remove(function.name);
      }
    }
  }

  public List<Function> functions() {
    return List.copyOf(functions.values());
  }

  Debouncer debouncer(Duration interval) {
    Debouncer debouncer = debouncers.get(interval);
    if (debouncer == null) {
      debouncer = new Debouncer(
          this, actor, due -> due::expire, interval, () -> debouncers.remove(interval));
      debouncers.put(interval, debouncer);
    }
    return debouncer;
  }

  /** Runs blocking work on a worker, and passes its result back to the loop. A failure to read the disk stops the node. */
  public <T> void offload(Mailbox<Runnable> worker, Supplier<T> work, Consumer<T> then) {
    worker.tell(() -> {
      try {
        T result = work.get();
        tell(() -> then.accept(result));
      } catch (NodeLeftException closed) {
        tell(this::onStop);
      }
    });
  }

  /** Publishes the expiries that are due, in slices, and then runs an action. */
  public void expire(Runnable then) {
    for (int left = EXPIRY_SLICE; left > 0; left--) {
      Replica due = expiries.pollDue();
      if (due == null) {
        then.run();
        return;
      }
      if (due.published().nextMs() <= clock.millis()) {
        due.updater().expire();
      }
      expiries.schedule(due);
      due.object().settle(due);
    }
    actor.tell(() -> expire(then));
  }

  /** The handler of the shard's actor. */
  private final class Tasks implements Core<Runnable> {
    @Override
    public void handle(Runnable task) {
      task.run();
    }

    @Override
    public void stopped() {
      onStop();
    }
  }

  private void onStop() {
    stopped = true;
    inbox.refuseAll();
    List.copyOf(waiting).forEach(backlog -> backlog.refuseAll(STOPPED));
    active.forEach(object -> object.refuseWaiting(STOPPED));
  }
}
