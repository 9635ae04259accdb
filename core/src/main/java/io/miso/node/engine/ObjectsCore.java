package io.miso.node.engine;

import static java.util.Objects.requireNonNull;

import io.miso.node.engine.replica.CrdtCommand;
import io.miso.node.engine.replica.CrdtCommand.JoinReceipt;
import io.miso.node.engine.replica.CrdtCommand.Operation;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.SavedCopies;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.engine.tombstone.Unwanted;
import io.miso.node.engine.types.NameFields;
import io.miso.node.function.FunctionUse;
import io.miso.node.function.FunctionUses;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.Limit;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The objects of a node: starts them on demand, and has copies go that are needed no more. Operations on CRDTs that exist do not pass through here. */
public final class ObjectsCore implements Core<Consumer<ObjectsCore>> {
  /** Copies of one function that are no longer wanted here get an actor again to find out who has them: so many at a time. */
  private static final int MOST_WOKEN = 1_000;

  /** What the first comparison with a peer takes of the heap for each copy, and keeps. */
  private static final long DIGEST_BYTES = 30;

  private static final Duration TIGHT_INTERVAL = Duration.ofMillis(500);
  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);

  /** Copies that are over and on disk alone are read for it: so many at a time. */
  private static final int MOST_EXPIRED = 5_000;

  private final ObjectScope scope;
  private final FunctionUses uses;
  private final Runner<Consumer<ObjectsCore>> runner;
  private final Unwanted unwanted;
  private final Map<String, FunctionObjects> functions = new HashMap<>();

  private ObjectsCore(ObjectScope scope, FunctionUses uses, Runner<Consumer<ObjectsCore>> runner) {
    this.scope = scope;
    this.uses = uses;
    this.runner = runner;
    this.unwanted = new Unwanted(scope.settings().functions().dropAfter());
    NodeSettings.Replication settings = scope.settings().replication();
    runner.tellEvery(
        "sweep",
        TombstoneRule.interval(settings.collectAfter(), settings.repairInterval()),
        ObjectsCore::sweep);
    runner.tellEvery("tight", TIGHT_INTERVAL, ObjectsCore::relieve);
    runner.tellEvery("expire", EXPIRY_INTERVAL, ObjectsCore::expire);
  }

  /** What is over leaves lists, watches and memory. Whoever reads it meanwhile sees that it is over. */
  private void expire() {
    for (CrdtKey key : scope.table().expired(scope.copies().clock().millis(), MOST_EXPIRED)) {
      joined(key.object()).tell(object -> object.expired(key));
    }
  }

  /** Where memory is tight, what nobody uses goes now. */
  private void relieve() {
    scope.heap().reserve(DIGEST_BYTES * scope.table().undigested());
    if (scope.heap().isTight()) {
      sweep();
    }
  }

  public static Function<Runner<Consumer<ObjectsCore>>, Core<Consumer<ObjectsCore>>> of(
      ObjectScope scope, FunctionUses uses) {
    return runner -> new ObjectsCore(scope, uses, runner);
  }

  @Override
  public void handle(Consumer<ObjectsCore> message) {
    message.accept(this);
  }

  /** Hands an operation of a function of this node to a CRDT; object and CRDT are started where they are not yet. The action runs once the object has taken it, or it is refused. */
  void submit(CrdtKey key, Operation operation, Runnable arrived) {
    Optional<FunctionUse> use = uses.local(key.object().function());
    if (use.isEmpty()) {
      arrived.run();
      operation.answer(new Refused(Reason.LIMIT, NameFields.FUNCTION, tooManyFunctions()));
      return;
    }
    use.get().touch();
    joined(key.object()).tell(object -> {
      object.deliver(key, operation);
      arrived.run();
    });
  }

  /** Hands states of a peer, all of one object, to their CRDTs: a batch sees all of them or none. */
  void join(ObjectKey key, List<Incoming> states, JoinReceipt receipt) {
    joined(key)
        .tell(object -> states.forEach(
            state -> object.deliver(state.key(), new CrdtCommand.Join(state.state(), receipt))));
  }

  /** Hands a command to a CRDT that a peer has something to do with; what is needed for it is started. */
  void deliver(CrdtKey key, CrdtCommand command) {
    joined(key.object()).tell(object -> object.deliver(key, command));
  }

  /** What an earlier process left; comes before anything else. */
  public void load(SavedCopies saved) {
    saved.aside().forEach((function, aside) -> {
      scope
          .table()
          .start(function, aside, scope.durability(), scope.copies().lives().getAsLong());
      functions.put(function, newFunction(scope.table().aside(function).size()));
      scope.replication().held(function);
    });
    saved.copies().forEach(copy -> joined(copy.key().object()).tell(object -> object.load(copy)));
  }

  /** See {@link io.miso.node.operation.NodeOperations#batch}; fails as {@link #ensureRestored} does. */
  void batch(ObjectKey key, List<BatchStep> steps, CompletableFuture<BatchOutcome> reply) {
    try {
      local(key).tell(object -> object.batch(steps, reply));
    } catch (LimitException e) {
      reply.completeExceptionally(e);
    }
  }

  /**
   * Answers once peers were asked about a name; an empty name stands for the whole object. Fails with {@link LimitException} if the
   * node has too many functions.
   */
  void ensureRestored(
      ObjectKey key, String name, boolean isWatched, CompletableFuture<Void> reply) {
    try {
      local(key).tell(object -> {
        if (isWatched) {
          object.ensureHere(name, reply);
        } else {
          object.ensureRestored(name, reply);
        }
      });
    } catch (LimitException e) {
      reply.completeExceptionally(e);
    }
  }

  /** Tells something to all objects of a function. */
  void tellAll(String function, Consumer<ObjectCore> message) {
    actors(function).values().forEach(object -> object.tell(message));
  }

  /** Tells something to an object; means nothing where there is none. */
  void tellKnown(ObjectKey key, Consumer<ObjectCore> message) {
    @Nullable Mailbox<Consumer<ObjectCore>> known = known(key);
    if (known != null) {
      known.tell(message);
    }
  }

  /** Copies that may be needed no more look whether they are. */
  void sweep() {
    boolean isTight = scope.heap().isTight();
    for (String function : scope.table().functions()) {
      Holders holders = scope.replication().holders(function);
      boolean due =
          unwanted.isDue(function, holders.wantedHere(), scope.copies().clock().millis());
      Map<ObjectKey, List<CrdtHandle>> going = new HashMap<>();
      Map<ObjectKey, List<CrdtHandle>> unused = new HashMap<>();
      int woken = 0;
      boolean isOffered = !holders.wantedHere() && !holders.wanting().isEmpty();
      if (isOffered && (!isTight || scope.table().here(function).size() < MOST_WOKEN)) {
        back(function);
      }
      for (CrdtHandle handle : scope.table().here(function)) {
        if (handle.isStarted()) {
          if (!handle.isEnding() && (due || !handle.hasContent() || scope.mayRest(handle))) {
            handle.tell(new CrdtCommand.Collect());
          }
          woken++;
        } else if (handle.hasContent()) {
          if (due && woken++ < MOST_WOKEN) {
            deliver(handle.key(), new CrdtCommand.Collect());
          } else if ((scope.isIdle(handle) && handle.endsUse())
              || ((isTight || handle.isPacked()) && handle.mayLeave())) {
            unused
                .computeIfAbsent(handle.key().object(), o -> new ArrayList<>())
                .add(handle);
          }
        } else if (scope.leftovers().mayGo(handle, holders)) {
          going.computeIfAbsent(handle.key().object(), o -> new ArrayList<>()).add(handle);
        } else if (handle.isPurgeDue(
            scope.copies().clock().millis(),
            () -> scope.replication().holdersInSync(handle.key().object().function()))) {
          joined(handle.key().object()).tell(object -> object.expired(handle.key()));
        }
      }
      going.forEach((key, handles) -> tellKnown(key, object -> object.collect(handles)));
      if (!isOffered) {
        unused.forEach((key, handles) -> tellKnown(key, object -> object.putAside(handles)));
      }
    }
    unwanted.retain(scope.table().functions());
    scope.table().retainEras(functions.keySet());
    scope.copies().intervals().evictUnused(uses::isKnown, scope.table()::hasContent);
  }

  /** What is not wanted here any more is offered to others, and goes: not from the disk alone. */
  private void back(String function) {
    int left = MOST_WOKEN;
    for (ObjectKey key : scope.table().aside(function).keySet()) {
      for (String name : scope.table().evictedNames(key, left)) {
        joined(key).tell(object -> object.back(name));
        left--;
      }
      if (left <= 0) {
        return;
      }
    }
  }

  private @Nullable Mailbox<Consumer<ObjectCore>> known(ObjectKey key) {
    return actors(key.function()).get(key.objectId());
  }

  private Map<String, Mailbox<Consumer<ObjectCore>>> actors(String function) {
    @Nullable FunctionObjects objects = functions.get(function);
    return objects == null ? Map.of() : objects.actors;
  }

  /**
   * Returns the actor of an object for a local client. The object itself checks the limit of objects, at its first write.
   *
   * @throws LimitException if the node has too many functions
   */
  private Mailbox<Consumer<ObjectCore>> local(ObjectKey key) {
    if (uses.local(key.function()).isEmpty()) {
      throw new LimitException(tooManyFunctions());
    }
    return joined(key);
  }

  private String tooManyFunctions() {
    return "function limit reached: this node has " + scope.settings().limits().functions()
        + " functions " + scope.limits().refusedBy(Limit.FUNCTIONS);
  }

  /** An object of which a peer sent something; that was judged before it comes here. */
  Mailbox<Consumer<ObjectCore>> joined(ObjectKey key) {
    @Nullable Mailbox<Consumer<ObjectCore>> known = known(key);
    return known == null ? start(key, uses.joined(key.function())) : known;
  }

  private Mailbox<Consumer<ObjectCore>> start(ObjectKey key, FunctionUse use) {
    FunctionObjects objects = functions.computeIfAbsent(key.function(), name -> newFunction(0));
    Consumer<BooleanSupplier> stop = ending -> runner.tell(all -> all.stop(key, objects, ending));
    Mailbox<Consumer<ObjectCore>> object =
        runner.startVital("object", own -> new ObjectCore(key, use, objects, scope, own, stop));
    objects.actors.put(key.objectId(), object);
    return object;
  }

  private FunctionObjects newFunction(int evictedObjects) {
    return new FunctionObjects(scope.settings().limits().objectsPerFunction(), evictedObjects);
  }

  /** Stops the actor of an empty object, unless it has received another message. Only this actor sends operations to it, so none is lost. */
  private void stop(ObjectKey key, FunctionObjects objects, BooleanSupplier ending) {
    if (ending.getAsBoolean()) {
      runner.unwatch(requireNonNull(objects.actors.remove(key.objectId())));
      if (objects.isUnused()) {
        functions.remove(key.function());
      }
    }
  }
}
