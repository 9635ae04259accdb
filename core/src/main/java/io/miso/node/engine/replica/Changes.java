package io.miso.node.engine.replica;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.node.engine.types.CounterRules;
import io.miso.node.engine.types.ExpiryRefusals;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A series of local updates to one replica that are published together: the resulting state, and the join of their deltas. */
public final class Changes {

  /** Stands in for the replica id in updates that write no event. */
  private static final ReplicaId UNWRITTEN = new ReplicaId(0, 0, 1);

  private final CrdtKey key;
  private final NameSlot slot;
  private final CrdtCopy.Scope scope;
  private final boolean wasLive;

  /** All updates use one time, so that no deadline passes between them. */
  private final TimedChange.Context context;

  private final TimedChange<?> change;
  private @Nullable ReplicaId replica;
  private boolean marked;

  Changes(
      CrdtKey key,
      NameSlot slot,
      CrdtCopy.Scope scope,
      Published before,
      TimedChange.Context context) {
    this.key = key;
    this.slot = slot;
    this.scope = scope;
    this.context = context;
    Published now = before.asOf(context.nowMs());
    this.change = TimedChange.of(now.state(), now.shown(), context);
    this.wasLive = before.isLive();
    this.replica = before.replica();
  }

  /** Returns the whole state, including expired data. */
  Crdt<?> state() {
    return change.state();
  }

  /** Returns the state that functions see at {@link #nowMs}. */
  Crdt<?> visible() {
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
  Crdt<?> delta() {
    Crdt<?> delta = change.delta();
    return delta.isEmpty() && !marked ? null : delta;
  }

  /** Forces a write even without a change, so that the request's result is stored. */
  public void mark() {
    marked = true;
  }

  Outcome apply(Update update) {
    @Nullable Refused refused = make(update);
    return refused == null ? new Done(visible()) : refused;
  }

  /** Applies an update. Returns the refusal, or null if it was applied. */
  private @Nullable Refused make(Update update) {
    CrdtType type = key.type();
    if (!UpdateRules.accepts(state(), update)) {
      return UpdateRules.notOf(type, update);
    }
    if (UpdateRules.isEnd(update) && !scope.allExpire().getAsBoolean()) {
      return ExpiryRefusals.NO_EXPIRY;
    }
    if (UpdateRules.isEndOfField(update) && !scope.allEndFields().getAsBoolean()) {
      return ExpiryRefusals.NO_FIELD_EXPIRY;
    }
    Optional<Refused> refused = scope.refusal().get();
    if (refused.isPresent()) {
      return refused.get();
    }
    boolean writes = UpdateRules.writes(type, update);
    boolean owned = writes ? slot.claim(type) : slot.answersFor(type);
    if (!owned && !(update instanceof Update.Delete)) {
      return slot.otherType(key);
    }
    try {
      change(update, writes);
      return null;
    } catch (UpdateRules.RefusedException e) {
      return e.refused();
    } finally {
      // The name is released when the change is published, not before.
      slot.note(type, wasLive || visible().isLive());
    }
  }

  public StepResult perform(Step step) {
    if (step instanceof Step.Change update) {
      Crdt<?> before = visible();
      @Nullable Refused refused = make(update.update());
      return refused == null
          ? StepResult.after(update.update(), before, visible())
          : StepResult.of(refused);
    }
    if (step instanceof Step.Impossible impossible) {
      return StepResult.of(impossible.refused());
    }
    if (!slot.answersFor(key.type())) {
      return StepResult.of(slot.otherType(key));
    }
    return step == Step.Look.RIGHTS
        ? CounterRules.rights(visible(), replica)
        : new StepResult.State(visible());
  }

  /** Performs steps in order. In a run of additions, all but the first are applied as their sum. */
  List<StepResult> perform(List<Step> steps) {
    List<StepResult> results = new ArrayList<>(steps.size());
    results.add(perform(steps.get(0)));
    List<Step> rest = steps.subList(1, steps.size());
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

  /** Discards the updates, and releases a name that they had claimed. Called from any thread. */
  public void withdraw() {
    slot.note(key.type(), wasLive);
  }

  private void change(Update update, boolean writes) throws UpdateRules.RefusedException {
    if (update instanceof Update.Expire expire) {
      if (change.exists()) {
        replica = writer();
        change.expireAt(replica, expire.atMs(nowMs()));
      }
    } else if (UpdateRules.deletes(update)) {
      change.delete(visible().delete());
    } else if (update instanceof Update.Lasting lasting) {
      ReplicaId writer = writer();
      change.write(mutation(lasting.update(), writer), writer, lasting.end().atMs(nowMs()));
      keep(writer);
    } else if (writes || UpdateRules.isEndOfField(update)) {
      ReplicaId writer = writer();
      change.write(mutation(update, writer), writer);
      keep(writer);
    } else {
      change.remove(mutation(update, replica == null ? UNWRITTEN : replica));
    }
  }

  private Mutation<? extends Crdt<?>> mutation(Update update, ReplicaId writer)
      throws UpdateRules.RefusedException {
    return scope.rules().applyAt(visible(), update, writer, context);
  }

  private void keep(ReplicaId writer) {
    if (!change.delta().isEmpty()) {
      replica = writer;
    }
  }

  /** Returns the id for the next write, which is a fresh one if the last has expired. */
  private ReplicaId writer() {
    ReplicaId known = replica;
    if (known == null || !scope.births().valid(known)) {
      known = scope.births().next(KeyHash.of(key), state()::digestOf);
    }
    return change.mayWriteAs(known) ? known : scope.births().fresh(this::eventsOf);
  }

  /** Returns 0 only for an id that neither wrote nor set a deadline. */
  private long eventsOf(ReplicaId id) {
    return state().deadlines().hasMember(id) ? 1 : state().digestOf(id);
  }
}
