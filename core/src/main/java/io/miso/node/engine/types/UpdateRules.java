package io.miso.node.engine.types;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.DWFlag;
import io.miso.crdt.EWFlag;
import io.miso.crdt.Field;
import io.miso.crdt.FieldChange;
import io.miso.crdt.Mutation;
import io.miso.crdt.ORMap;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.WriteTimes;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.identity.HybridClock;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Step;
import io.miso.node.operation.Update;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings.Limits;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What an update does to a state, and what is refused. Pure but for the clock of the node, which stamps assignments. What it does to a type is with
 * the rules of its family; maps are here, since any update may stand in one.
 */
public final class UpdateRules {
  /** An update that is not applied. */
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

  private static final ReplicaId NOBODY = new ReplicaId(0, 0, 1);
  private static final TimedChange.Context UNTIMED = TimedChange.Context.at(WriteTimes.UNKNOWN);

  private final int mapDepth;
  private final ValueLimits sizes;
  private final SetRules sets;
  private final RegisterRules registers;
  private final LongSupplier beginsAtMs;
  private final HeapRoom room;

  /** Bounded counters begin without a time, and there is room for all that comes. */
  public UpdateRules(Limits limits, HybridClock clock, LimitCounts counts) {
    this(limits, clock, counts, () -> 0, new HeapRoom());
  }

  /**
   * The rules of a node.
   *
   * @param beginsAtMs tells a bounded counter that begins now from earlier ones
   * @param room on the heap
   */
  public UpdateRules(
      Limits limits,
      HybridClock clock,
      LimitCounts counts,
      LongSupplier beginsAtMs,
      HeapRoom room) {
    this.room = room;
    this.mapDepth = limits.mapDepth();
    this.beginsAtMs = beginsAtMs;
    this.sizes = new ValueLimits(limits, counts);
    this.sets = new SetRules(sizes, limits.elementsPerCrdt());
    this.registers = new RegisterRules(sizes, clock);
  }

  /** Applies an update without recording its time. */
  public Mutation<? extends Crdt<?>> apply(Crdt<?> state, Update update, ReplicaId replica)
      throws RefusedException {
    return applyAt(state, update, replica, UNTIMED);
  }

  /** Like {@link #applyAt}, for peers of this release. */
  public Mutation<? extends Crdt<?>> apply(
      Crdt<?> state, Update update, ReplicaId replica, LongSupplier nowMs) throws RefusedException {
    return applyAt(state, update, replica, TimedChange.Context.at(nowMs.getAsLong()));
  }

  /**
   * Applies an update that the state's type {@link #accepts}.
   *
   * @param context used for the write times and deadlines of map fields
   */
  public Mutation<? extends Crdt<?>> applyAt(
      Crdt<?> state, Update update, ReplicaId replica, TimedChange.Context context)
      throws RefusedException {
    Mutation<? extends Crdt<?>> mutation =
        state instanceof ORMap map && update instanceof Update.MapUpdate inner
            ? applyInside(map, inner, replica, mapDepth, context)
            : apply(state, update, replica, mapDepth);
    if (room.isFull() && Growth.isOf(state, update, mutation.state())) {
      throw new RefusedException(noRoom());
    }
    return mutation;
  }

  /** Why nothing may be created now that takes memory; empty where there is room. */
  public Optional<Refused> noRoomForMore() {
    return room.isFull() ? Optional.of(noRoom()) : Optional.empty();
  }

  private Refused noRoom() {
    return new Refused(
        Reason.LIMIT,
        "",
        "heap limit exceeded on this node " + sizes.counts().refusedBy(Limit.HEAP)
            + "; nothing was applied. Reads and removals still work. Delete data or give the node more memory.");
  }

  /**
   * As above, inside maps.
   *
   * @param depth how many levels of maps there may be from here on
   */
  private Mutation<? extends Crdt<?>> apply(
      Crdt<?> state, Update update, ReplicaId replica, int depth) throws RefusedException {
    if (update instanceof Update.Lasting lasting) {
      return apply(state, lasting.update(), replica, depth);
    }
    if (update instanceof Update.Expire) {
      throw new IllegalArgumentException(
          "an expiry update must be applied by the replica, which has the clock");
    }
    if (update instanceof Update.CounterAdd add) {
      return CounterRules.add(state, add.amount(), replica, beginsAtMs);
    }
    if (update instanceof Update.CounterSubtract subtract) {
      return CounterRules.subtract(state, subtract.amount(), replica);
    }
    if (update instanceof Update.RightsTransfer transfer) {
      return CounterRules.transfer((BoundedCounter) state, transfer, replica);
    }
    if (update instanceof Update.RightsGift gift) {
      return ((BoundedCounter) state).give(replica, gift.to(), gift.era(), gift.total());
    }
    if (update instanceof Update.SetAdd add) {
      return sets.add(state, add, replica);
    }
    if (update instanceof Update.SetRemove remove) {
      return sets.remove(state, remove.element(), replica);
    }
    if (update instanceof Update.RegisterAssign assign) {
      return registers.assign(state, assign.value(), replica);
    }
    if (update instanceof Update.FlagAssign assign) {
      return assignFlag(state, assign.value(), replica);
    }
    if (update instanceof Update.MapUpdate inner) {
      return applyInside((ORMap) state, inner, replica, depth, UNTIMED);
    }
    if (update instanceof Update.MapRemove remove) {
      ValueLimits.checkNotNull("key", remove.key());
      return ((ORMap) state).remove(remove.key());
    }
    if (update instanceof Update.Delete || update instanceof Update.MapClear) {
      return state.delete();
    }
    throw new IllegalArgumentException("unknown update: " + update);
  }

  private Mutation<ORMap> applyInside(
      ORMap map, Update.MapUpdate outer, ReplicaId replica, int depth, TimedChange.Context context)
      throws RefusedException {
    Field field = outer.field();
    sizes.checkKey(field.key());
    if (field.type() == CrdtType.OR_MAP && depth <= 1) {
      throw new RefusedException(
          Reason.LIMIT,
          "field",
          "maps can be nested at most " + mapDepth + " levels deep "
              + sizes.counts().refusedBy(Limit.MAP_DEPTH));
    }
    if (map.liveFieldCount() >= sizes.limits().fieldsPerMap()
        && writes(field.type(), outer.update())
        && !map.get(field).isLive()) {
      throw new RefusedException(
          Reason.LIMIT,
          "key",
          "field limit reached: the map has " + map.liveFieldCount() + " fields, the limit is "
              + sizes.limits().fieldsPerMap() + " "
              + sizes.counts().refusedBy(Limit.FIELDS_PER_MAP));
    }
    Update update = outer.update();
    boolean setsDeadline = isEnd(update) && !deletes(update);
    FieldChange change = map.change(field, replica, context, setsDeadline);
    if (setsDeadline && context.legacyPeers() && change.hasSharedContent()) {
      throw new RefusedException(ExpiryRefusals.EXISTING_FIELD);
    }
    if (deletes(update)) {
      return change.delete();
    }
    if (update instanceof Update.Expire expire) {
      return change.withDeadline(field.type().empty(), expire.atMs(context.nowMs()));
    }
    Crdt<?> delta = apply(change.value(), update, change.replica(), depth - 1).delta();
    return update instanceof Update.Lasting lasting
        ? change.withDeadline(delta, lasting.end().atMs(context.nowMs()))
        : change.by(delta);
  }

  /** What refuses an update of a state that is empty; what it refuses for want of {@link Reason#RIGHTS} another state may allow. */
  public Optional<Refused> refusal(CrdtType type, Update update) {
    if (!accepts(type.empty(), update)) {
      return Optional.of(notOf(type, update));
    }
    if (update instanceof Update.Expire) {
      return Optional.empty();
    }
    try {
      apply(type.empty(), update, NOBODY);
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of(e.refused());
    }
  }

  /** As above; nothing where it is no change, or null. */
  public Optional<Refused> refusal(CrdtType type, @Nullable Step step) {
    if (step instanceof Step.Impossible impossible) {
      return Optional.of(impossible.refused());
    }
    return step instanceof Step.Change change ? refusal(type, change.update()) : Optional.empty();
  }

  /** Of what is not {@link #accepts accepted}. */
  public static Refused notOf(CrdtType type, Update update) {
    String why = "the type " + type.label() + " does not support this operation";
    if (isEnd(update) && type == CrdtType.BOUNDED_COUNTER) {
      why = "a " + type.label() + " cannot expire";
    } else if (type == CrdtType.OR_MAP
        && update instanceof Update.MapUpdate inner
        && inner.update() instanceof Update.MapUpdate deeper
        && isEnd(deeper.update())) {
      why = "a field of a nested map cannot have its own expiry; use the top-level key";
    }
    return new Refused(Reason.INVALID, "", why);
  }

  /** Returns true if the update deletes the CRDT, and with it the deadline. */
  public static boolean deletes(Update update) {
    return update instanceof Update.Lasting lasting
        ? deletes(lasting.update())
        : update instanceof Update.Delete;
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
    return accepts(state.type(), update);
  }

  /** Which types an update is for. */
  private static boolean accepts(CrdtType type, Update update) {
    if (update instanceof Update.Delete) {
      return true;
    }
    if (update instanceof Update.Expire) {
      return type != CrdtType.BOUNDED_COUNTER;
    }
    if (update instanceof Update.Lasting lasting) {
      return accepts(type, lasting.end()) && accepts(type, lasting.update());
    }
    return switch (type) {
      case GCOUNTER -> update instanceof Update.CounterAdd;
      case PNCOUNTER ->
        update instanceof Update.CounterAdd || update instanceof Update.CounterSubtract;
      case BOUNDED_COUNTER ->
        update instanceof Update.CounterAdd
            || update instanceof Update.CounterSubtract
            || update instanceof Update.RightsTransfer
            || update instanceof Update.RightsGift;
      case GSET -> update instanceof Update.SetAdd;
      case OR_SET, RW_SET -> update instanceof Update.SetAdd || update instanceof Update.SetRemove;
      case MV_REGISTER, LWW_REGISTER, MAX_REGISTER, MIN_REGISTER ->
        update instanceof Update.RegisterAssign;
      case EW_FLAG, DW_FLAG -> update instanceof Update.FlagAssign;
      case OR_MAP ->
        update instanceof Update.MapRemove
            || update instanceof Update.MapClear
            || (update instanceof Update.MapUpdate inner
                && !isEndOfField(inner.update())
                && accepts(inner.field().type(), inner.update()));
    };
  }

  /** Whether the update writes an event, and so needs a replica id and may create the CRDT. */
  public static boolean writes(CrdtType type, Update update) {
    if (update instanceof Update.MapUpdate inner) {
      return writes(inner.field().type(), inner.update());
    }
    if (update instanceof Update.Lasting lasting) {
      return writes(type, lasting.update());
    }
    if (update instanceof Update.SetRemove) {
      return type == CrdtType.RW_SET;
    }
    if (update instanceof Update.FlagAssign assign) {
      return assign.value() || type == CrdtType.DW_FLAG;
    }
    return !(update instanceof Update.Delete
        || update instanceof Update.Expire
        || update instanceof Update.MapRemove
        || update instanceof Update.MapClear);
  }

  private static Mutation<? extends Crdt<?>> assignFlag(
      Crdt<?> state, boolean value, ReplicaId replica) {
    if (state instanceof EWFlag flag) {
      return value ? flag.enable(replica) : flag.disable();
    }
    DWFlag flag = (DWFlag) state;
    return value ? flag.enable(replica) : flag.disable(replica);
  }
}
