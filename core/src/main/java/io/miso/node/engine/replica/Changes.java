package io.miso.node.engine.replica;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.TooLargeException;
import io.miso.crdt.Value;
import io.miso.node.engine.types.CounterRules;
import io.miso.node.engine.types.Edit;
import io.miso.node.engine.types.RangeRemoval;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.engine.types.Views;
import io.miso.node.operation.Condition;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A series of local updates to one replica that are published together: the resulting state, and the join of their deltas. */
public final class Changes {

  /** Stands in for the replica id in updates that write no event. */
  private static final ReplicaId UNWRITTEN = new ReplicaId(0, 0, 1);

  /** Decides whether the object accepts a CRDT of this type under this name. */
  public interface Admission {
    /** Returns a refusal if the name belongs to another type. */
    @Nullable
    Refused refuseType();

    /** Returns a refusal if a limit does not allow a write to a CRDT without visible content. */
    @Nullable
    Refused refuseCreation(@Nullable Update update);

    /**
     * Runs an action on the changes of the cell-based replica that owns the name, if this type is one of its {@linkplain Views views}. Returns the
     * action's result, or null if there is no such replica.
     */
    default <T> @Nullable T onViewed(Function<Changes, T> action) {
      return null;
    }
  }

  private final ReplicaUpdater.Target target;
  private final CrdtKey key;
  private final Admission admission;
  private final ReplicaUpdater.Scope scope;

  /** All updates use one time, so that no deadline passes between them. */
  private final TimedChange.Context context;

  private final TimedChange<?> change;
  private @Nullable PoppedBytes popped;
  private @Nullable ReplicaId replica;

  /** True after the first of several steps was applied. A primary that begins to move applies the others too, because only whole calls follow it. */
  private boolean isAdmitted;

  private boolean marked;
  private boolean changedViewed;

  /** The delta of the last update or edit, if that could be a removal. */
  private @Nullable Crdt<?> lastDelta;

  Changes(
      ReplicaUpdater.Target target,
      CrdtKey key,
      Admission admission,
      ReplicaUpdater.Scope scope,
      Published before,
      TimedChange.Context context) {
    this.target = target;
    this.key = key;
    this.admission = admission;
    this.scope = scope;
    this.context = context;
    Published now = before.asOf(context.nowMs());
    this.change = TimedChange.of(now.state(), now.shown(), context);
    this.replica = before.replica();
  }

  /** Returns the whole state, including expired data. */
  Crdt<?> state() {
    return change.state();
  }

  /** Returns the state that functions see at {@link #nowMs}. */
  public Crdt<?> visible() {
    return change.visible();
  }

  long nowMs() {
    return context.nowMs();
  }

  /** Returns the id under which the replica writes from now on. */
  @Nullable
  ReplicaId replica() {
    return replica;
  }

  /** Returns the delta, or null if there is nothing to publish. */
  @Nullable
  public Crdt<?> delta() {
    Crdt<?> delta = change.delta();
    return delta.isEmpty() && !marked ? null : delta;
  }

  /** Returns true if the last update or edit removed content and added none. */
  public boolean wasRemoval() {
    return lastDelta != null && !lastDelta.isEmpty() && !lastDelta.isLive();
  }

  /** Forces a write even without a change, so that the request's result is stored. */
  public void mark() {
    marked = true;
  }

  Outcome apply(Update update) {
    @Nullable Refused refused = make(update);
    return refused == null
        ? new Done(visible())
        : inView(refused, view -> view.apply(update), Function.identity());
  }

  /** Repeats a step that was refused for its type on the replica that owns the name, if this type is a view of that replica. */
  private <T> T inView(
      Refused refused, Function<ViewChanges, T> step, Function<Refused, ? extends T> otherwise) {
    T result = refused.reason() != Outcome.Reason.WRONG_TYPE
        ? null
        : admission.onViewed(owner -> {
          T viewed = step.apply(new ViewChanges(key.type(), owner, scope));
          changedViewed |= owner.delta() != null;
          return viewed;
        });
    return result == null ? otherwise.apply(refused) : result;
  }

  /** Returns true if a step changed another replica, through a view. */
  boolean changedViewed() {
    return changedViewed;
  }

  /** Applies an update. Returns the refusal, or null if it was applied. */
  public @Nullable Refused make(Update update) {
    CrdtType type = key.type();
    if (!UpdateRules.accepts(state(), update)) {
      return UpdateRules.notOf(type, update);
    }
    Optional<Refused> unwritable = isAdmitted ? Optional.empty() : writeRefusal(update);
    if (unwritable.isPresent()) {
      return unwritable.get();
    }
    boolean writes = UpdateRules.writes(type, update);
    Refused refused = admission.refuseType();
    if (refused != null && update instanceof Update.Delete && !isView()) {
      refused = null;
    }
    if (refused == null && writes && !visible().isLive()) {
      refused = admission.refuseCreation(update);
    }
    if (refused != null) {
      return refused;
    }
    try {
      if (!UpdateRules.isDeclined(visible(), update)) {
        mutate(update, writes);
      }
      return null;
    } catch (UpdateRules.RefusedException e) {
      return e.refused();
    } catch (TooLargeException e) {
      return refusal(e);
    }
  }

  static Refused refusal(TooLargeException cause) {
    return new Refused(Outcome.Reason.LIMIT, "", String.valueOf(cause.getMessage()));
  }

  /** A deletion reaches the viewed replica only if this one has nothing to delete. */
  private boolean isView() {
    return !change.exists() && admission.onViewed(owner -> true) != null;
  }

  private Optional<Refused> writeRefusal(Update update) {
    Optional<Refused> refused = update instanceof Update.RightsGift
        ? scope.environment().giftRefusal(key)
        : scope.environment().writeRefusal(key);
    return refused.isEmpty()
            && key.type() == CrdtType.BOUNDED_COUNTER
            && !(update instanceof Update.Delete)
        ? scope.environment().rightsRefusal(key.object().function())
        : refused;
  }

  /** Applies an edit of a state of this type. Returns the refusal, or null if it was applied. */
  public <S extends Crdt<?>> @Nullable Refused edit(Edit<S> edit) {
    Refused refused = refuseEdit();
    if (refused != null) {
      return refused;
    }
    ReplicaId writer = writer();
    try {
      applyToCells(rules().edit(visible(), edit, writer), writer);
      return null;
    } catch (UpdateRules.RefusedException e) {
      return e.refused();
    }
  }

  private @Nullable Refused refuseEdit() {
    Refused refused = scope.environment().writeRefusal(key).orElse(null);
    refused = refused == null ? admission.refuseType() : refused;
    return refused == null && !visible().isLive() ? admission.refuseCreation(null) : refused;
  }

  /**
   * Like {@link #edit}, for a removal.
   *
   * @param next edits the result of the removal, and fails together with it; null for no edit
   */
  public <S extends Crdt<?>> @Nullable Refused remove(
      RangeRemoval removal, @Nullable Edit<S> next) {
    Refused refused = refuseEdit();
    if (refused != null) {
      return refused;
    }
    PreparedRemoval prepared = target.prepared(key.name());
    prepared = prepared != null && isUsable(prepared, removal) ? prepared : null;
    ReplicaId writer = prepared == null ? writer() : prepared.writer;
    Mutation<? extends Crdt<?>> first =
        prepared == null ? removal.apply(visible(), writer) : prepared.result();
    try {
      applyToCells(
          next == null ? first : both(first, rules().edit(first.state(), next, writer)), writer);
      return null;
    } catch (UpdateRules.RefusedException e) {
      return e.refused();
    }
  }

  /** Returns the work for a worker, or null if a removal is fast, would be refused, or follows other changes. */
  public @Nullable PreparedRemoval prepare(RangeRemoval removal) {
    return removal.isSlowIn(visible()) && !change.hasDelta() && refuseEdit() == null
        ? new PreparedRemoval(removal, visible(), writer())
        : null;
  }

  private boolean isUsable(PreparedRemoval prepared, @Nullable RangeRemoval removal) {
    return prepared.isFor(removal, visible())
        && scope.births().valid(prepared.writer, key.type())
        && change.mayWriteAs(prepared.writer);
  }

  @SuppressWarnings("unchecked") // both mutations have this replica's type
  private static <S extends Crdt<S>> Mutation<S> both(
      Mutation<? extends Crdt<?>> first, Mutation<? extends Crdt<?>> second) {
    return new Mutation<>((S) second.state(), (S) Crdt.join(first.delta(), second.delta()));
  }

  /** Like {@link #edit}, for the node's own bookkeeping. No limit applies, because freeing a full heap may depend on it. */
  public <S extends Crdt<?>> @Nullable Refused editWithoutLimits(Class<S> type, Edit<S> edit) {
    Refused refused = scope.environment().writeRefusal(key).orElse(null);
    if (refused == null) {
      ReplicaId writer = writer();
      applyToCells(edit.apply(type.cast(visible()), writer), writer);
    }
    return refused;
  }

  private boolean hasEventOf(ReplicaId writer, Mutation<? extends Crdt<?>> mutation) {
    return Crdt.exceeds(mutation.delta(), visible(), writer);
  }

  StepResult change(Update update) {
    Crdt<?> before = visible();
    Refused refused = make(update);
    if (refused == null
        && update instanceof Update.Spread spread
        && spread.mode() != Update.Spread.Mode.STOP) {
      return rights();
    }
    return refused == null
        ? StepResult.after(update, before, visible())
        : inView(refused, view -> view.change(update), StepResult::of);
  }

  private StepResult pop(Update update, PopLimit limit, @Nullable PoppedBytes shared) {
    if (popped == null) {
      popped = shared == null ? new PoppedBytes() : shared;
    }
    // The result of a pop depends only on the state before it.
    Refused refused = UpdateRules.accepts(state(), update)
        ? popped.admit(
            StepResult.after(update, visible(), visible()), limit, scope.rules().limitCounts())
        : null;
    return refused == null ? change(update) : StepResult.of(refused);
  }

  public StepResult perform(Step step) {
    return perform(step, null);
  }

  /**
   * Performs a step of a call that may also pop from other replicas.
   *
   * @param shared counts the pops of that call; null if it uses only this replica
   */
  public StepResult perform(Step step, @Nullable PoppedBytes shared) {
    if (step instanceof Step.Change update) {
      PopLimit limit = update.popLimit();
      return limit == null ? change(update.update()) : pop(update.update(), limit, shared);
    }
    if (step instanceof Step.Impossible impossible) {
      return StepResult.of(impossible.refused());
    }
    if (step instanceof Step.Renew renew) {
      return renew(renew);
    }
    if (step instanceof Step.Require require) {
      // A node that does not accept the function's writes may have an outdated copy.
      Optional<Refused> unwritable = scope.environment().writeRefusal(key);
      return unwritable.isPresent()
          ? StepResult.of(unwritable.get())
          : require(require.condition());
    }
    if (step == Step.Look.VERSION) {
      return withVersion(version -> new StepResult.Element(Value.of(version)));
    }
    Refused wrongType = admission.refuseType();
    if (wrongType != null) {
      return inView(wrongType, view -> view.look(step), StepResult::of);
    }
    return step == Step.Look.RIGHTS ? rights() : new StepResult.State(visible());
  }

  private StepResult require(Condition condition) {
    if (condition instanceof Condition.Absent absent) {
      return withState(state -> Conditions.absent(key.type(), state, absent.path()));
    }
    if (condition instanceof Condition.Equal equal) {
      return withState(state -> Conditions.equal(key.type(), state, equal));
    }
    if (condition instanceof Condition.Preview preview) {
      return withState(state -> Conditions.preview(key.type(), state, preview.path()));
    }
    if (condition instanceof Condition.Unchanged unchanged) {
      return withVersion(version -> version.equals(unchanged.version())
          ? StepResult.DONE
          : Conditions.failed("the value has changed since it was read"));
    }
    if (condition instanceof Condition.Once once) {
      return withState(state -> state.isLive()
          ? Conditions.failed("a batch with this id was already applied")
          : change(new Update.Lasting(
              new Update.FlagAssign(true), new Update.Expire(once.ttlMs(), true))));
    }
    String function = key.object().function();
    return scope.environment().isPrimary(function)
        ? StepResult.DONE
        : StepResult.of(
            new Refused(
                Outcome.Reason.INVALID,
                "",
                "function '" + function
                    + "' has no primary, so two nodes could grant the same lock; give it one with MISO_PRIMARY or MISO_FAILOVER"));
  }

  private StepResult withState(Function<Crdt<?>, StepResult> action) {
    StepResult seen = perform(Step.Look.LOOK);
    return seen instanceof StepResult.State read ? action.apply(read.state()) : seen;
  }

  /** A view has the version of the replica that it shows. */
  private StepResult withVersion(Function<String, StepResult> action) {
    Refused wrongType = admission.refuseType();
    return wrongType == null
        ? action.apply(version())
        : inView(wrongType, view -> action.apply(view.owner().version()), StepResult::of);
  }

  private String version() {
    return Conditions.version(visible(), nowMs());
  }

  /** Returns the state before the renewal. A question that the type cannot answer renews nothing. */
  private StepResult renew(Step.Renew renew) {
    if (OperationResult.of(key.type(), key.type().empty(), renew.question())
        instanceof StepResult.Refused unanswerable) {
      return unanswerable;
    }
    StepResult seen = perform(Step.Look.LOOK);
    if (seen instanceof StepResult.Refused) {
      return seen;
    }
    return change(renew.update()) instanceof StepResult.Refused refused ? refused : seen;
  }

  /** Performs steps in order. In a run of additions, all but the first are applied as their sum. */
  List<StepResult> perform(List<Step> steps) {
    List<StepResult> results = new ArrayList<>(steps.size());
    results.add(perform(steps.get(0)));
    List<Step> rest = steps.subList(1, steps.size());
    isAdmitted = results.get(0) instanceof StepResult.Count && steps.get(0) instanceof Step.Change;
    if (results.get(0) instanceof StepResult.Count first
        && amount(steps.get(0)) > 0
        && addAtOnce(first.value(), rest)) {
      long value = first.value();
      for (Step step : rest) {
        value += amount(step);
        results.add(new StepResult.Count(value));
      }
    } else {
      rest.forEach(step -> results.add(perform(step)));
    }
    return results;
  }

  /** Returns false, and applies nothing, if a step is not an addition or could be refused. */
  private boolean addAtOnce(long value, List<Step> steps) {
    long room = Long.MAX_VALUE - Math.max(0, value);
    long sum = 0;
    for (Step step : steps) {
      long amount = amount(step);
      if (amount <= 0 || amount > room - sum) {
        return false;
      }
      sum += amount;
    }
    return sum > 0 && make(new Update.CounterAdd(sum)) == null;
  }

  /** Returns 0 if the step is not an addition. */
  private static long amount(Step step) {
    return step instanceof Step.Change update && update.update() instanceof Update.CounterAdd add
        ? add.amount()
        : 0;
  }

  private void mutate(Update update, boolean writes) throws UpdateRules.RefusedException {
    lastDelta = null;
    if (update instanceof Update.Expire expire) {
      if (change.exists()) {
        replica = writer();
        change.expireAt(replica, expire.atMs(nowMs()));
      }
    } else if (UpdateRules.deletes(update)) {
      delete();
    } else if (visible() instanceof CellBased) {
      mutateCells(update);
    } else if (update instanceof Update.Lasting lasting) {
      ReplicaId writer = writer();
      change.write(mutation(lasting.update(), writer), writer, lasting.end().atMs(nowMs()));
      keep(writer);
    } else if (writes || UpdateRules.isEndOfField(update)) {
      ReplicaId writer = writer();
      change.write(mutation(update, writer), writer);
      keep(writer);
    } else {
      Mutation<? extends Crdt<?>> removal = mutation(update, replica == null ? UNWRITTEN : replica);
      lastDelta = removal.delta();
      change.remove(removal);
    }
  }

  /** As in Redis, a collection that has become empty has no TTL, whether this update or a merge emptied it. */
  private void mutateCells(Update update) throws UpdateRules.RefusedException {
    if (visible().isEmptyWithDeadline()) {
      delete();
    }
    boolean wasLive = visible().isLive();
    PreparedRemoval trim = target.prepared(key.name());
    trim = trim != null && isUsable(trim, RangeRemoval.before(update, visible())) ? trim : null;
    ReplicaId writer = trim == null ? writer() : trim.writer;
    Mutation<? extends Crdt<?>> mutation = trim == null
        ? mutation(update, writer)
        : both(trim.result(), rules().applyAt(trim.result().state(), update, writer, context));
    boolean isEmptied = wasLive && !mutation.state().isLive();
    if (update instanceof Update.Lasting lasting && !isEmptied) {
      change.write(mutation, writer, lasting.end().atMs(nowMs()));
      keep(writer);
    } else {
      applyToCells(mutation, writer);
    }
    if (isEmptied) {
      delete();
    }
  }

  /** A removal from a cell-based type is a write if it resets the contributions of other replicas. */
  private void applyToCells(Mutation<? extends Crdt<?>> mutation, ReplicaId writer) {
    lastDelta = mutation.delta();
    if (hasEventOf(writer, mutation)) {
      change.write(mutation, writer);
      replica = writer;
    } else {
      change.remove(mutation);
    }
  }

  private void delete() {
    if (!(visible() instanceof CellBased cells)) {
      change.delete(visible().delete());
      return;
    }
    ReplicaId writer = writer();
    Mutation<? extends Crdt<?>> cleared = clear(cells, writer);
    boolean wroteResets = hasEventOf(writer, cleared);
    change.delete(cleared, wroteResets ? writer : null);
    replica = wroteResets ? writer : replica;
  }

  private Mutation<? extends Crdt<?>> clear(CellBased cells, ReplicaId writer) {
    try {
      return cells.clear(writer);
    } catch (TooLargeException tooManyResets) {
      if (!scope.environment().hasOneWriter(key)) {
        throw tooManyResets;
      }
      // No other node can continue a run concurrently, so none needs a reset.
      return visible().delete();
    }
  }

  private Mutation<? extends Crdt<?>> mutation(Update update, ReplicaId writer)
      throws UpdateRules.RefusedException {
    if (update instanceof Update.OfRights rights) {
      return scope.rules().moveRights(visible(), rights, writer, target.recipients());
    }
    Mutation<? extends Crdt<?>> direct = rules().applyAt(visible(), update, writer, context);
    return visible() instanceof BoundedCounter counter
            && !counter.isEmpty()
            && !scope.births().valid(writer)
        ? CounterRules.byProxy(
            counter, (BoundedCounter) direct.state(), writer, scope.births().proxy())
        : direct;
  }

  private StepResult rights() {
    return CounterRules.rights(
        visible(), replica != null && scope.births().valid(replica, key.type()) ? replica : null);
  }

  private void keep(ReplicaId writer) {
    if (change.hasDelta()) {
      replica = writer;
    }
  }

  /** Returns the id for the next write, which is a fresh one if the last has expired. */
  private ReplicaId writer() {
    ReplicaId known = replica;
    if (known == null || !scope.births().valid(known, key.type())) {
      known = scope.nextId(key, state());
    }
    return change.mayWriteAs(known) ? known : scope.births().fresh(this::eventsOf);
  }

  /** Returns 0 only for an id that neither wrote nor set a deadline. */
  private long eventsOf(ReplicaId id) {
    return state().deadlines().hasMember(id) ? 1 : state().digestOf(id);
  }

  private UpdateRules rules() {
    return scope.rules().during(scope.environment().shortage(key));
  }
}
