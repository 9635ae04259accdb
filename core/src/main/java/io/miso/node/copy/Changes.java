package io.miso.node.copy;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Expiries;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.rules.CounterRules;
import io.miso.node.rules.UpdateRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Local updates of one copy in a row, which are published together: the state they lead to, and the delta that is joined of theirs. */
public final class Changes {

  /** For updates that write no event of their own. */
  private static final ReplicaId UNWRITTEN = new ReplicaId(0, 0, 1);

  private final CrdtKey key;
  private final NameSlot slot;
  private final CrdtCopy.Scope scope;
  private final boolean wasLive;
  private final boolean isShared;

  private final Crdt<?> before;

  /** All that is kept. */
  private Crdt<?> state;

  /** What of it functions see: the same where nothing is over. */
  private Crdt<?> shown;

  /** 0 until it is asked for. */
  private long nowMs;

  private @Nullable ReplicaId replica;
  private @Nullable Crdt<?> delta;

  /** @param isShared whether another node may have something of the copy */
  Changes(CrdtKey key, NameSlot slot, CrdtCopy.Scope scope, Published before, boolean isShared) {
    this.key = key;
    this.slot = slot;
    this.scope = scope;
    this.isShared = isShared;
    Published now = before.expires() ? before.asOf(nowMs()) : before;
    this.before = now.state();
    this.state = this.before;
    this.shown = now.shown();
    this.wasLive = before.isLive();
    this.replica = before.replica();
  }

  Crdt<?> state() {
    return state;
  }

  /** Under which the copy writes from now on. */
  @Nullable
  ReplicaId replica() {
    return replica;
  }

  /** What changed; null where nothing did. */
  @Nullable
  Crdt<?> delta() {
    return delta;
  }

  /** There is something to write, if only what is recorded of it. */
  public void mark() {
    delta = delta == null ? key.type().empty() : delta;
  }

  Outcome apply(Update update) {
    @Nullable Refused refused = make(update);
    return refused == null ? new Done(shown) : refused;
  }

  /** Answers why not, where it is not made. */
  private @Nullable Refused make(Update update) {
    CrdtType type = key.type();
    if (!UpdateRules.accepts(state, update)) {
      return UpdateRules.notOf(type, update);
    }
    if (UpdateRules.isEnd(update) && !scope.allExpire().getAsBoolean()) {
      return Ends.UNKNOWN_TO_PEERS;
    }
    if (UpdateRules.isEndOfField(update) && !scope.allEndFields().getAsBoolean()) {
      return Ends.FIELDS_UNKNOWN_TO_PEERS;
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
      if (update instanceof Update.Expire end) {
        end(end);
      } else if (update instanceof Update.Lasting lasting) {
        change(lasting.update(), writes);
        end(lasting.end());
      } else {
        change(update, writes);
      }
      return null;
    } catch (UpdateRules.RefusedException e) {
      return e.refused();
    } finally {
      // A name is given up where that is published, not before.
      slot.note(type, wasLive || shown.isLive());
    }
  }

  public StepResult perform(Step step) {
    if (step instanceof Step.Change change) {
      Crdt<?> before = shown;
      @Nullable Refused refused = make(change.update());
      return refused == null
          ? StepResult.after(change.update(), before, shown)
          : StepResult.of(refused);
    }
    if (step instanceof Step.Impossible impossible) {
      return StepResult.of(impossible.refused());
    }
    if (!slot.answersFor(key.type())) {
      return StepResult.of(slot.otherType(key));
    }
    return step == Step.Look.RIGHTS
        ? CounterRules.rights(shown, replica)
        : new StepResult.State(shown);
  }

  /** One after the other; but after the first of some additions, the others are applied as their sum. */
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

  /** False where nothing is applied: not all are additions, or one of them may be refused. */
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

  /** 0 where it is no addition. */
  private static long amount(Step step) {
    return step instanceof Step.Change change && change.update() instanceof Update.CounterAdd add
        ? add.amount()
        : 0;
  }

  /** They do not come about: a name that was taken for them is free again, before anybody hears of it. Called from any thread. */
  public void withdraw() {
    slot.note(key.type(), wasLive);
  }

  private void change(Update update, boolean writes) throws UpdateRules.RefusedException {
    ReplicaId writer = writes || UpdateRules.isEndOfField(update) ? writer() : replica;
    Mutation<? extends Crdt<?>> mutation =
        scope.rules().apply(shown, update, writer == null ? UNWRITTEN : writer, this::nowMs);
    if (mutation.delta().isEmpty()) {
      return;
    }
    if (!state.expires() && !mutation.delta().expires()) {
      state = mutation.state();
      shown = state;
      told(mutation.delta(), writer);
      return;
    }
    Crdt<?> told = mutation.delta();
    long endMs = shown.endMs();
    if (writes && endMs != Expiries.NEVER && writer != null) {
      boolean isElsewhere = isShared && state.replicas().contains(writer);
      told = Crdt.join(told, told.expiring(state.expiries().with(writer, endMs, isElsewhere)));
    }
    join(told, writer);
  }

  /** What has no content has no end. */
  private void end(Update.Expire end) {
    if (!shown.isLive()) {
      return;
    }
    ReplicaId writer = writer();
    join(
        state.expiring(state
            .expiries()
            .set(writer, end.atMs(nowMs()), shown.replicas(), isElsewhere(), nowMs())),
        writer);
  }

  /** Whether somebody may have some of what is shown without an end. What was written just now leaves with its end. */
  private boolean isElsewhere() {
    return isShared
        && before.replicas().stream()
            .anyMatch(
                each -> shown.replicas().contains(each) && !state.expiries().isAbout(each));
  }

  /** Nobody is told of a change without its end: who has dropped what is over would take it for one that stays. */
  private void join(Crdt<?> told, @Nullable ReplicaId writer) {
    Crdt<?> all = Crdt.join(told, told.expiring(state.expiries().about(told)));
    state = Crdt.join(state, all).asOf(nowMs());
    shown = state.at(nowMs());
    told(all, writer);
  }

  /** One time for all of it: else what is written here could be over with what was there before. */
  private long nowMs() {
    if (nowMs == 0) {
      nowMs = scope.clock().millis();
    }
    return nowMs;
  }

  private void told(Crdt<?> change, @Nullable ReplicaId writer) {
    replica = writer;
    delta = delta == null ? change : Crdt.join(delta, change);
  }

  /** Fresh after a deletion or an end, or what is written would be over with what was there before. */
  private ReplicaId writer() {
    ReplicaId known = replica;
    if (known == null || !scope.births().valid(known)) {
      known = scope.births().next(KeyHash.of(key), state::digestOf);
    }
    boolean isOver = state.expires()
        && (shown.isLive()
            ? state.expiries().isOver(known, nowMs())
            : state.expiries().isAbout(known));
    return isOver ? scope.births().fresh(this::eventsOf) : known;
  }

  /** 0 where nobody has heard of the id, not even that it is over. */
  private long eventsOf(ReplicaId id) {
    return state.expiries().isAbout(id) ? 1 : state.digestOf(id);
  }
}
