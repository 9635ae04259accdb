package io.miso.node.engine.types;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.node.engine.heap.Shortage;
import io.miso.node.identity.HybridClock;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Step;
import io.miso.node.operation.Update;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings.Limits;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Checks and applies updates for the engine. The {@link DataType} of the state does the work; this class refuses growth during a {@link Shortage}. */
public final class UpdateRules {
  /** Signals that an update was not applied. */
  public static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Refused refused;

    RefusedException(Reason reason, String field, String message) {
      this(new Refused(reason, field, message));
    }

    RefusedException(Refused refused) {
      super(refused.message(), null, false, false);
      this.refused = refused;
    }

    public Refused refused() {
      return refused;
    }
  }

  static final Refused NESTED_FIELD_EXPIRY = new Refused(
      Reason.INVALID,
      "",
      "a field of a nested map cannot have its own expiry; use the top-level key");

  private static final ReplicaId TRIAL_REPLICA = new ReplicaId(0, 0, 1);

  private final WriteScope scope;
  private final @Nullable Shortage shortage;

  /** Creates rules whose bounded counters have no generation time. */
  public UpdateRules(Limits limits, HybridClock clock, LimitCounts counts) {
    this(limits, clock, counts, () -> 0);
  }

  /**
   * Creates the rules of a node.
   *
   * @param beginsAtMs distinguishes a bounded counter that is created now from earlier ones
   */
  public UpdateRules(
      Limits limits, HybridClock clock, LimitCounts counts, LongSupplier beginsAtMs) {
    this.shortage = null;
    this.scope = new WriteScope(
        new ValueLimits(limits, counts),
        clock,
        beginsAtMs,
        limits.mapDepth(),
        WriteScope.UNTIMED,
        Recipients.NONE);
  }

  private UpdateRules(WriteScope scope, Shortage shortage) {
    this.scope = scope;
    this.shortage = shortage;
  }

  /** Returns the rules for a function that must not grow, or these if the argument is null. */
  public UpdateRules during(@Nullable Shortage cause) {
    return cause == null ? this : new UpdateRules(scope, cause);
  }

  /** Applies an update without recording its time. */
  public Mutation<? extends Crdt<?>> apply(Crdt<?> state, Update update, ReplicaId replica)
      throws RefusedException {
    return applyAt(state, update, replica, WriteScope.UNTIMED);
  }

  /** Like {@link #applyAt}, for a replicated CRDT. */
  public Mutation<? extends Crdt<?>> apply(
      Crdt<?> state, Update update, ReplicaId replica, LongSupplier nowMs) throws RefusedException {
    return applyAt(state, update, replica, TimedChange.Context.at(nowMs.getAsLong()));
  }

  /**
   * Applies an update that the state's type {@link #accepts}.
   *
   * @param context used for the ids of log entries, and for the write times and deadlines of map fields
   */
  public Mutation<? extends Crdt<?>> applyAt(
      Crdt<?> state, Update update, ReplicaId replica, TimedChange.Context context)
      throws RefusedException {
    boolean isTimed = update instanceof Update.MapUpdate || state instanceof AppendLog;
    return applyIn(isTimed ? scope.withTime(context) : scope, state, update, replica);
  }

  /** Applies an update that moves rights in a bounded counter. */
  public Mutation<? extends Crdt<?>> moveRights(
      Crdt<?> state, Update.OfRights update, ReplicaId replica, Recipients recipients)
      throws RefusedException {
    return applyIn(scope.withRecipients(recipients), state, update, replica);
  }

  private Mutation<? extends Crdt<?>> applyIn(
      WriteScope within, Crdt<?> state, Update update, ReplicaId replica) throws RefusedException {
    UpdateHandler<Crdt<?>> handler = Handlers.require(state.type(), update);
    Mutation<? extends Crdt<?>> mutation = handler.apply(state, update, replica, within);
    if (state instanceof CellBased) {
      scope.limits().checkEdit(state, mutation);
    }
    if (shortage != null && Growth.isOf(state, handler.effect(), mutation.state())) {
      throw new RefusedException(noRoom(shortage));
    }
    return mutation;
  }

  /** Applies an edit, and checks its result against the limits. */
  @SuppressWarnings("unchecked") // the caller selects the state by the edit's type
  public <S extends Crdt<?>> Mutation<? extends Crdt<?>> edit(
      Crdt<?> state, Edit<S> edit, ReplicaId replica) throws RefusedException {
    Mutation<? extends Crdt<?>> mutation = edit.apply((S) state, replica);
    scope.limits().checkEdit(state, mutation);
    // Removing the contribution of another replica writes a reset, which must pass.
    if (shortage != null
        && Growth.isOf(state, Effect.WRITE, mutation.state())
        && mutation.delta().isLive()) {
      throw new RefusedException(noRoom(shortage));
    }
    return mutation;
  }

  /** Returns the rules for updates of {@link Views} at a time. */
  public ViewUpdates ofViews(long nowMs) {
    return new ViewUpdates(scope.withTime(TimedChange.Context.at(nowMs)));
  }

  /** Returns a new timestamp of the node's hybrid logical clock. */
  public long nextStamp(long nowMs) {
    return scope.clock().next(nowMs);
  }

  public LimitCounts limitCounts() {
    return scope.limits().counts();
  }

  private Refused noRoom(Shortage cause) {
    return cause.refuse(limitCounts());
  }

  /** Returns the refusal, if any, of an update of the empty state. Another state may have the {@link Reason#RIGHTS} that the empty one lacks. */
  public Optional<Refused> refusal(CrdtType type, Update update) {
    if (!accepts(type.empty(), update)) {
      return Optional.of(notOf(type, update));
    }
    if (update instanceof Update.Expire || update instanceof Update.RightsTransferByName) {
      return Optional.empty();
    }
    try {
      apply(type.empty(), update, TRIAL_REPLICA);
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of(e.refused());
    }
  }

  /** Returns the refusal, if any, of a step on the empty state. A read and a null step have none. */
  public Optional<Refused> refusal(CrdtType type, @Nullable Step step) {
    if (step instanceof Step.Impossible impossible) {
      return Optional.of(impossible.refused());
    }
    return step instanceof Step.Change change ? refusal(type, change.update()) : Optional.empty();
  }

  /** Returns the refusal of an update that the type does not {@link #accepts accept}. */
  public static Refused notOf(CrdtType type, Update update) {
    if (isEnd(update) && !DataTypes.of(type).canExpire()) {
      return new Refused(Reason.INVALID, "", "a " + type.label() + " cannot expire");
    }
    boolean expiresNestedField = type == CrdtType.OR_MAP
        && update instanceof Update.MapUpdate inner
        && inner.update() instanceof Update.MapUpdate deeper
        && isEnd(deeper.update());
    return expiresNestedField ? NESTED_FIELD_EXPIRY : unsupported(type);
  }

  static Refused unsupported(CrdtType type) {
    return new Refused(
        Reason.INVALID, "", "the type " + type.label() + " does not support this operation");
  }

  /** Returns true if the update deletes the CRDT, and with it the deadline. */
  public static boolean deletes(Update update) {
    return update instanceof Update.Lasting lasting
        ? deletes(lasting.update())
        : update instanceof Update.Delete;
  }

  /** Returns true if the update assigns only an absent value, and the value is present. Such an update changes nothing, not even a TTL. */
  public static boolean isDeclined(Crdt<?> state, Update update) {
    return isConditional(update) && hasTarget(state, update);
  }

  private static boolean isConditional(Update update) {
    Update inner = wrapped(update);
    return inner == null ? update instanceof Update.RegisterAssignIfAbsent : isConditional(inner);
  }

  private static boolean hasTarget(Crdt<?> state, Update update) {
    Crdt<?> value =
        update instanceof Update.MapUpdate inMap ? Views.field(state, inMap.field()) : state;
    Update inner = wrapped(update);
    return value != null && (inner == null ? value.isLive() : hasTarget(value, inner));
  }

  private static @Nullable Update wrapped(Update update) {
    if (update instanceof Update.MapUpdate inMap) {
      return inMap.update();
    }
    return update instanceof Update.Lasting lasting ? lasting.update() : null;
  }

  /** Returns true if the update sets the CRDT's deadline. */
  public static boolean isEnd(Update update) {
    return update instanceof Update.Expire || update instanceof Update.Lasting;
  }

  /** Returns true if the update sets the deadline of a map field. */
  public static boolean isEndOfField(Update update) {
    return update instanceof Update.Lasting lasting
        ? isEndOfField(lasting.update())
        : update instanceof Update.MapUpdate inner && isEnd(inner.update());
  }

  public static boolean accepts(Crdt<?> state, Update update) {
    return Handlers.find(state.type(), update) != null;
  }

  /** Returns true if the type accepts the update and it writes an event. Such an update needs a replica id and can create the CRDT. */
  public static boolean writes(CrdtType type, Update update) {
    UpdateHandler<Crdt<?>> handler = Handlers.find(type, update);
    return handler != null && handler.effect().writes();
  }
}
