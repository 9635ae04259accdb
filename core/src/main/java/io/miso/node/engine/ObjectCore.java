package io.miso.node.engine;

import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.debounce.Together;
import io.miso.node.engine.replica.CrdtCommand;
import io.miso.node.engine.replica.CrdtCommand.Operation;
import io.miso.node.engine.replica.NameSlot;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.types.NameFields;
import io.miso.node.function.FunctionUse;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Step;
import io.miso.node.operation.UnsavedException;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.Limit;
import io.miso.node.settings.NodeSettings.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One Stateful Object: starts a core for each of its CRDTs, and has names restored from peers. Operations pass through it only until their CRDT
 * is in the {@link CrdtTable}.
 */
final class ObjectCore implements Core<Consumer<ObjectCore>> {
  /** The {@link Crdt#weight} of states that are joined so quickly that the other CRDTs of the object may wait for it. */
  private static final long MOST_JOINED_HERE = 16 * 1024;

  private final ObjectKey key;
  private final ObjectScope scope;
  private final FunctionUse use;
  private final Runner<Consumer<ObjectCore>> runner;
  private final ObjectNames names;
  private final Together together;
  private final Unwritten unwritten;
  private final Leftovers leftovers;
  private final Batches batches;
  private final WaitingForRoom forRoom;
  private final WaitingForRoom forActor;
  private final FunctionObjects siblings;
  private final CrdtCount crdts;
  private final Retirement retirement;

  /** See {@link CrdtTable#era}: that in which peers are asked now. */
  private int era;

  /** @param stop asks the owner of this actor to stop it; see {@link Runner#ending} */
  ObjectCore(
      ObjectKey key,
      FunctionUse use,
      FunctionObjects siblings,
      ObjectScope scope,
      Runner<Consumer<ObjectCore>> runner,
      Consumer<BooleanSupplier> stop) {
    this.key = key;
    this.scope = scope;
    this.use = use;
    this.runner = runner;
    this.names = new ObjectNames(
        name -> scope
            .replication()
            .restore(key, name, () -> runner.tell(object -> object.answered(name))),
        this::fromDisk);
    this.together = new Together(scope::publish, (crdt, bundle) -> {
      CrdtHandle copy = names.get(crdt.name()).handles.get(crdt.type());
      if (copy == null || !copy.tell(new CrdtCommand.HandOver(bundle))) {
        bundle.handOverNothing();
      }
    });
    this.unwritten = new Unwritten(scope.table(), names, mostCrdts());
    this.leftovers = new Leftovers(scope, names, mostCrdts());
    this.batches = new Batches(this, names, together, scope);
    this.forRoom = new WaitingForRoom(scope, runner, true, this::waited);
    this.forActor = new WaitingForRoom(scope, runner, false, this::waited);
    this.era = scope.table().era(key.function());
    this.siblings = siblings;
    this.crdts = new CrdtCount(siblings, scope.table().countEvicted(key));
    this.retirement = new Retirement(siblings, scope, runner, stop);
  }

  @Override
  public void handle(Consumer<ObjectCore> message) {
    message.accept(this);
    crdts.release();
    retirement.afterMessage(crdts.get() == 0);
  }

  /** Handles the timer of {@link Retirement}. */
  void checkRetirement() {
    if (crdts.get() == 0 && retirement.check(usage())) {
      unrestore();
    }
  }

  private Retirement.Usage usage() {
    if (leftovers.hasResults() || names.copies().findAny().isPresent()) {
      return Retirement.Usage.RETAINED;
    }
    if (names.asked() > 0 || !forRoom.isEmpty() || !forActor.isEmpty()) {
      return Retirement.Usage.BUSY;
    }
    return unwritten.wereRead() ? Retirement.Usage.READ : Retirement.Usage.UNUSED;
  }

  /** Loads the replicas of a name, and hides the data that expired while they were on disk. */
  private List<CrdtHandle> fromDisk(String name) {
    NodeClock clock = scope.copies().clock();
    List<CrdtHandle> copies = scope.table().back(key, name, use, clock.steadyMillis());
    for (CrdtHandle copy : copies) {
      if (copy.published().expires()) {
        hideExpired(copy, clock.millis());
      }
    }
    return copies;
  }

  /** Updates a replica without an actor to the given time. Returns true if that made it empty. */
  private boolean hideExpired(CrdtHandle copy, long nowMs) {
    boolean hadContent = copy.hasContent();
    copy.expired(nowMs);
    scope.table().expires(key.function(), copy.published().nextMs());
    if (!hadContent || copy.hasContent()) {
      return false;
    }
    crdts.add(-1);
    copy.slot().note(copy.key().type(), false);
    return true;
  }

  /** Hands a command to a CRDT, which is started where it is not yet. */
  void deliver(CrdtKey crdt, CrdtCommand command) {
    deliver(crdt, command, true);
  }

  private void waited(CrdtKey crdt, Operation operation) {
    deliver(crdt, operation, false);
  }

  /** @param mayWait whether an operation may wait for room on the heap */
  private void deliver(CrdtKey crdt, CrdtCommand command, boolean mayWait) {
    CrdtHandle known = names.get(crdt.name()).handles.get(crdt.type());
    if (known != null && known.tell(command)) {
      return;
    }
    if (command instanceof Operation) {
      names.restoreIf(crdt.name(), () -> scope.replication().restoresAtOnce(key.function()));
    }
    if (leftovers.takes(crdt, known, command)) {
      if (known != null
          && command instanceof CrdtCommand.OfSession
          && leftovers.mayGoAtOnce(known)) {
        drop(known);
      }
      names.forgetUnknown(crdt.name());
    } else if (command instanceof CrdtCommand.Join join && needsNoCore(crdt, known, join.state())) {
      join(crdt, join);
    } else if (!(command instanceof Operation operation)) {
      start(crdt, command);
    } else if (known != null && known.hasContent()) {
      Optional<Crdt<?>> read = asksForTheState(operation) && !forActor.has(crdt)
          ? known.readable(scope.copies().clock())
          : Optional.empty();
      if (read.isPresent()) {
        operation.answer(new Done(read.get()));
      } else if (!mayWait || !forActor.takes(crdt, operation)) {
        start(crdt, operation);
      }
    } else if (known != null
        && known.published().isEmptyWithDeadline()
        && changesOnlyDeadline(crdt, operation)) {
      start(crdt, operation);
    } else if (Unwritten.leavesEmpty(crdt.type(), operation) && !(mayWait && forRoom.has(crdt))) {
      answerEmpty(crdt, operation);
    } else if (mayWait && forRoom.takes(crdt, operation)) {
      names.forgetUnknown(crdt.name());
    } else {
      Optional<Refused> refused = leftovers.knows(crdt, known, operation)
          ? Optional.empty()
          : refusal(crdt, Unwritten.only(operation), 0);
      if (refused.isPresent()) {
        operation.answer(refused.get());
        names.forgetUnknown(crdt.name());
      } else {
        start(crdt, operation);
      }
    }
  }

  /** An update that adds no content to an empty CRDT can still set or delete its deadline. */
  private static boolean changesOnlyDeadline(CrdtKey crdt, Operation operation) {
    return operation.update() != null && Unwritten.leavesEmpty(crdt.type(), operation);
  }

  /** Where memory is tight, a core that only joins would be gone at once, and a peer that has much to tell would be heard no faster than they go. */
  private boolean needsNoCore(CrdtKey crdt, @Nullable CrdtHandle known, Crdt<?> theirs) {
    return scope.heap().isTight()
        && isPlain(theirs)
        && (known == null || isPlain(known.published().state()))
        && !forRoom.has(crdt)
        && !forActor.has(crdt);
  }

  private static boolean isPlain(Crdt<?> state) {
    return state.isLive() && !state.expires() && state.weight() <= MOST_JOINED_HERE;
  }

  private void join(CrdtKey crdt, CrdtCommand.Join join) {
    CrdtHandle copy = toBeWritten(crdt);
    int before = countIfPassive(copy);
    keep(copy);
    CrdtCore.join(copy, scope, join.state());
    crdts.add(countIfPassive(copy) - before);
    join.receipt().joined();
  }

  /** Then a copy that just came from the disk needs no actor, as one in memory needs none. */
  private static boolean asksForTheState(Operation operation) {
    return operation instanceof Operation.Read
        || (operation instanceof Operation.Perform perform && perform.steps().askForTheState());
  }

  /** Nothing is started for a name that is only asked for: peers are asked once, and the answer is kept as long as there is room. */
  private void answerEmpty(CrdtKey crdt, Operation operation) {
    Limits limits = scope.settings().limits();
    ObjectNames.Name name = names.get(crdt.name());
    if (name.restored) {
      operation.answer(Unwritten.answer(unwritten(crdt), operation));
    } else if (name.held() >= limits.stashedOperations()
        || (!name.asking && names.asked() >= limits.crdtsPerObject())) {
      operation.answer(new Refused(
          Reason.BUSY,
          "",
          "too many operations are waiting for an initial fetch from peers; try again"));
      names.forgetUnknown(crdt.name());
    } else {
      name.hold(() -> deliver(crdt, operation));
      names.ask(crdt.name());
    }
  }

  /** A batch that could not be voted on begins anew. */
  void batchAgain(List<BatchStep> steps, CompletableFuture<BatchOutcome> reply) {
    runner.tell(object -> object.batches.begin(steps, reply));
  }

  /** See {@link io.miso.node.operation.NodeOperations#batch}. */
  void batch(List<BatchStep> steps, CompletableFuture<BatchOutcome> reply) {
    retirement.await(reply);
    batches.begin(steps, told(steps, reply));
  }

  /** Where functions are told of nothing that is not on disk, a batch is answered once it is, in the thread of its object. */
  @SuppressWarnings("FutureReturnValueIgnored") // completing a future does not fail
  private CompletableFuture<BatchOutcome> told(
      List<BatchStep> steps, CompletableFuture<BatchOutcome> reply) {
    if (!scope.durability().isStrict()) {
      return reply;
    }
    boolean areLooks = Step.areLooks(steps.stream().map(BatchStep::step).toList());
    CompletableFuture<BatchOutcome> done = new CompletableFuture<>();
    done.whenComplete((outcome, failure) -> scope
        .durability()
        .whenSafeToAnswer(isSafe -> runner.tell(object -> {
          if (failure != null) {
            reply.completeExceptionally(failure);
          } else if (isSafe || outcome instanceof BatchOutcome.Refused || areLooks) {
            reply.complete(outcome);
          } else {
            reply.completeExceptionally(new UnsavedException(Operation.UNSAVED.message()));
          }
        })));
    return done;
  }

  /**
   * Why a write starts nothing, so that what is refused does not fill the object.
   *
   * @param first what it begins with; null where that is to be tried
   * @param more how many are about to be started before it
   */
  Optional<Refused> refusal(CrdtKey crdt, @Nullable Step first, int more) {
    ObjectNames.Name name = names.get(crdt.name());
    Optional<Refused> always = scope.copies().rules().refusal(crdt.type(), first);
    boolean mayHaveRights = !name.restored;
    if (always.isPresent() && !(mayHaveRights && always.get().reason() == Reason.RIGHTS)) {
      return always;
    }
    Optional<Refused> full =
        first == null ? scope.copies().rules().noRoomForMore() : Optional.empty();
    if (full.isPresent()) {
      return full;
    }
    if (name.restored && !name.slot.answersFor(crdt.type())) {
      return Optional.of(fresh(crdt).otherType());
    }
    int count = crdts.get() + more;
    if (count >= mostCrdts()) {
      return Optional.of(new Refused(
          Reason.LIMIT,
          NameFields.CRDT,
          "CRDT limit reached: the object has " + count + " CRDTs "
              + scope.limits().refusedBy(Limit.CRDTS_PER_OBJECT)));
    }
    return crdts.reserve()
        ? Optional.empty()
        : Optional.of(new Refused(
            Reason.LIMIT,
            NameFields.OBJECT,
            "object limit reached: function '" + key.function() + "' has " + siblings.occupied()
                + " objects " + scope.limits().refusedBy(Limit.OBJECTS_PER_FUNCTION)));
  }

  /** Returns what a replica with an actor adds to {@link #crdts}. It counts even before its first write. */
  private static int countIfActive(CrdtHandle replica) {
    return replica.isTombstone() ? 0 : 1;
  }

  private static int countIfPassive(CrdtHandle replica) {
    return replica.hasContent() ? 1 : 0;
  }

  private int mostCrdts() {
    return scope.settings().limits().crdtsPerObject();
  }

  /** A copy that nobody has written, or of which a deletion left all there is. */
  CrdtHandle unwritten(CrdtKey crdt) {
    CrdtHandle left = names.get(crdt.name()).handles.get(crdt.type());
    return left == null ? unwritten.get(crdt, this::fresh) : left;
  }

  private CrdtHandle fresh(CrdtKey crdt) {
    ObjectNames.Name name = names.get(crdt.name());
    return new CrdtHandle(own(crdt), name.slot, use, scope.durability(), name.restored);
  }

  /** The same key with the names that others of the object have: each copy keeps its key, and requests bring names of their own. */
  private CrdtKey own(CrdtKey crdt) {
    return new CrdtKey(key, crdt.name(), crdt.type());
  }

  /** Takes in a copy that is on disk. Peers may know more of it: they are asked before the first operation. */
  void load(SavedCrdt saved) {
    long version = scope.copies().lives().getAsLong();
    long nowMs = scope.copies().clock().steadyMillis();
    CrdtKey crdt = own(saved.key());
    NameSlot slot = names.get(crdt.name()).slot;
    Published latest = new Published(saved.state(), false, version, version, saved.replica(), nowMs)
        .asOf(scope.copies().clock().millis());
    slot.note(crdt.type(), latest.isLive());
    CrdtHandle handle = new CrdtHandle(crdt, slot, use, scope.durability(), latest);
    handle.sessions().load(saved.sessions());
    saved.loaded().accept(handle);
    crdts.add(countIfPassive(handle));
    keep(handle);
    scope.replication().held(crdt.object().function());
  }

  /** Starts the core of a CRDT, with its first command where there is one. */
  CrdtHandle start(CrdtKey crdt, @Nullable CrdtCommand first) {
    CrdtHandle handle = toBeWritten(crdt);
    start(handle, first);
    return handle;
  }

  private CrdtHandle toBeWritten(CrdtKey crdt) {
    ObjectNames.Name name = names.get(crdt.name());
    CrdtHandle left = name.handles.get(crdt.type());
    CrdtHandle read = name.unwritten.get(crdt.type());
    CrdtHandle handle = left != null ? left : read != null ? read : fresh(crdt);
    name.unwritten.remove(handle);
    unwritten.started(handle);
    leftovers.started(handle);
    return handle;
  }

  private void keep(CrdtHandle copy) {
    names.get(copy.key().name()).handles.put(copy);
    scope.table().put(copy);
  }

  /**
   * The core has what is asked of it before the handle is visible, so nothing that is sent directly overtakes it. It begins only once the handle is: whoever has an
   * answer finds the actor, as a sync has to.
   */
  private void start(CrdtHandle handle, @Nullable CrdtCommand first) {
    List<CrdtCommand> asked = new ArrayList<>(forActor.release(handle.key()));
    asked.addAll(forRoom.release(handle.key()));
    if (first != null && !asked.contains(first)) {
      asked.add(first);
    }
    boolean isAsked = !asked.isEmpty();
    crdts.add(countIfActive(handle) - countIfPassive(handle));
    Mailbox<CrdtCommand> mailbox =
        runner.startLasting("crdt", CrdtCore.of(handle, scope, new Owner(handle), asked));
    scope.heap().came();
    keep(handle);
    handle.startedAs(mailbox);
    if (isAsked) {
      mailbox.tell(CrdtCore.BEGIN);
    }
  }

  /** The core of a copy has ended. */
  private void rests(CrdtHandle copy) {
    crdts.add(countIfPassive(copy) - countIfActive(copy));
    copy.rests();
    together.remove(copy.key());
    copy.restored(names.get(copy.key().name()).restored);
    if (leftovers.mayGoAtOnce(copy)) {
      drop(copy);
    }
  }

  /** Nobody uses the states of these copies: they leave memory, or take less of it. */
  void putAside(List<CrdtHandle> copies) {
    for (CrdtHandle copy : copies) {
      if (!copy.isStarted()
          && !(scope.durability().keeps() && names.leave(copy, asked -> putAside(copy, asked)))) {
        copy.pack();
      }
    }
  }

  private boolean putAside(CrdtHandle copy, boolean asked) {
    return scope.table().putAside(copy, scope.durability(), asked ? era : era - 1);
  }

  /** Has what is under a name in memory. */
  void back(String name) {
    names.get(name);
  }

  /** Handles the expiry timer of a replica. */
  void expired(CrdtKey crdt) {
    CrdtHandle copy = names.get(crdt.name()).handles.get(crdt.type());
    long nowMs = scope.copies().clock().millis();
    if (copy == null) {
      names.forgetUnknown(crdt.name());
    } else if (copy.isStarted()) {
      copy.tell(new CrdtCommand.Expired());
    } else if (copy.isPurgeDue(nowMs, () -> scope.replication().holdersInSync(key.function()))) {
      start(copy, new CrdtCommand.Expired());
    } else if (hideExpired(copy, nowMs) && leftovers.mayGoAtOnce(copy)) {
      drop(copy);
    }
  }

  /** Drops those of these copies without a core that are needed no more. */
  void collect(List<CrdtHandle> copies) {
    leftovers.collect(copies, this::drop);
  }

  /** A copy is no more. */
  private void drop(CrdtHandle copy) {
    if (copy.isStarted()) {
      crdts.add(-countIfActive(copy));
      copy.rests();
    }
    CrdtKey key = copy.key();
    names.get(key.name()).handles.remove(copy);
    scope.table().remove(copy);
    scope.durability().dropped(copy);
    scope.versions().dropped(copy.published().version());
    remember(copy);
    together.remove(copy.key());
    leftovers.dropped(copy);
    names.forgetUnknown(key.name());
    scope.observer().dropped(key, copy.published());
    if (!scope.table().has(key.object().function())) {
      scope.replication().released(key.object().function());
    }
  }

  /**
   * Where it comes back from others, it goes on under its replica id. What a deletion or an end left is dropped everywhere, and does not. Who only set an end wrote nothing that could
   * come back, and what he writes later is not to be over with that.
   */
  private void remember(CrdtHandle copy) {
    Crdt<?> last = copy.published().state();
    @Nullable ReplicaId replica = copy.published().replica();
    if (replica != null
        && copy.hasContent()
        && (!last.expires() || last.replicas().contains(replica))) {
      scope.copies().births().dropped(copy.keyHash(), replica, last.digestOf(replica));
    }
  }

  /**
   * Answers once peers were asked about a name; an empty name stands for the whole object. Where functions are told of nothing else, what peers told is on disk
   * by then.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // completing a future does not fail
  void ensureRestored(String name, CompletableFuture<Void> reply) {
    retirement.await(reply);
    names.restored(name).thenRun(() -> {
      if (scope.durability().isStrict()) {
        scope.durability().whenSafe(isSafe -> runner.tell(object -> reply.complete(null)));
      } else {
        reply.complete(null);
      }
    });
  }

  /** As above, with what it is about in memory, since it is to be watched. */
  void ensureHere(String name, CompletableFuture<Void> reply) {
    if (name.isEmpty()) {
      scope.table().evictedNames(key, Integer.MAX_VALUE).forEach(names::get);
    } else {
      names.get(name);
    }
    ensureRestored(name, reply);
  }

  Stream<CrdtHandle> copies() {
    return names.copies();
  }

  /** The function no longer runs here: what is held may grow old. */
  void unrestore() {
    era = scope.table().era(key.function());
    unwritten.clear();
    names.unrestore();
  }

  private void ask(String text) {
    ObjectNames.Name name = names.get(text);
    if (name.restored) {
      name.handles.all().forEach(handle -> handle.tell(new CrdtCommand.Restored()));
    } else {
      names.ask(text);
    }
  }

  private void answered(String name) {
    names.answered(name).forEach(Runnable::run);
    names.forgetUnknown(name);
  }

  /** A session is over: what is recorded of it goes. */
  void sessionOver(CrdtCommand.SessionOver session) {
    leftovers.over(session);
  }

  /** This object as one of its CRDTs sees it. */
  private final class Owner implements CrdtCore.Owner {
    private final CrdtHandle handle;

    private Owner(CrdtHandle handle) {
      this.handle = handle;
    }

    @Override
    public void askPeers() {
      runner.tell(object -> object.ask(handle.key().name()));
    }

    @Override
    public void leaveTogether(Runnable left) {
      runner.tell(object -> object.together.leave(handle.key(), left));
    }

    @Override
    public void drop(BooleanSupplier ending) {
      end(ending, object -> object.drop(handle));
    }

    @Override
    public void rest(BooleanSupplier ending) {
      end(ending, object -> object.rests(handle));
    }

    private void end(BooleanSupplier ending, Consumer<ObjectCore> ended) {
      handle.ending(true);
      runner.tell(object -> {
        if (ending.getAsBoolean()) {
          ended.accept(object);
        }
        handle.ending(false);
      });
    }

    @Override
    public void leftover(boolean isTombstone) {
      crdts.add(isTombstone ? -1 : 1);
    }
  }
}
