package io.miso.node.engine;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.debounce.Debounce.Delta;
import io.miso.node.engine.replica.Changes;
import io.miso.node.engine.replica.CrdtCommand;
import io.miso.node.engine.replica.CrdtCommand.Operation;
import io.miso.node.engine.replica.CrdtCopy;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.rights.Rights;
import io.miso.node.engine.rights.RightsFetch;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.StepResult;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.Limit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One CRDT at work: a {@link CrdtCopy}, and what waits for it. Operations wait, bounded, until peers were asked what they hold, or gave rights.
 * Everything waits from a vote on a batch to the decision.
 *
 * <p>The state lives in the {@link CrdtHandle}, so that where this fails another one goes on with everything that was acknowledged.
 */
public final class CrdtCore implements Core<CrdtCommand> {
  /** The object of the CRDT, as the CRDT sees it. */
  public interface Owner {
    /** Has the name restored; answered by {@link CrdtCommand.Restored}. */
    void askPeers();

    /**
     * Has this CRDT and those that a batch changed with it {@link CrdtCommand.HandOver} what is pending; the action runs once that has left.
     */
    void leaveTogether(Runnable left);

    /** This copy is to be no more, if its core can be ended: see {@link Runner#ending}. */
    void drop(BooleanSupplier ending);

    /** A deletion left all there is of this copy, or nobody changes it: it is to go on without a core, if that can be ended. */
    void rest(BooleanSupplier ending);

    /** From now on that is so, or there is more again; called from the thread of the copy. */
    default void leftover(boolean isTombstone) {}
  }

  /** What the part of a batch comes to, which nobody sees before all have voted. */
  private static final class Voting {
    private final CrdtCommand.Vote vote;
    private final Changes changes;

    /** Set by the last one to vote. The message that tells of it may stand behind many others. */
    private volatile @Nullable Boolean decision;

    private Voting(CrdtCommand.Vote vote, Changes changes) {
      this.vote = vote;
      this.changes = changes;
    }
  }

  /** An operation that is answered once what it did and saw is on disk. */
  private static final class Unanswered {
    private final Consumer<Boolean> answer;
    private @Nullable Boolean safe;

    private Unanswered(Consumer<Boolean> answer) {
      this.answer = answer;
    }
  }

  /** After so many operations and joins more are expected. */
  private static final int IN_USE = 2;

  /** Of additions that are applied together: the first of them waits for no more. */
  private static final int MOST_GATHERED = 256;

  /** Asks for nothing but what the core was made with, or has gathered. */
  static final CrdtCommand BEGIN = new CrdtCommand.Answer(() -> {});

  private static final Logger LOG = LoggerFactory.getLogger(CrdtCore.class);

  private final CrdtHandle handle;
  private final ObjectScope scope;
  private final Owner owner;
  private final Runner<CrdtCommand> runner;
  private final CrdtCopy copy;
  private final @Nullable Rights rights;

  /** Until peers were asked, or rights are here. */
  private final Deque<Operation> waiting = new ArrayDeque<>(0);

  /** What it was made with, or came since a vote, in order: as much as would wait in the mailbox. Like that, it outlives a core that fails. */
  private final Deque<CrdtCommand> held;

  /** Also those of the cores before this one, which failed. */
  private final Deque<Unanswered> unanswered;

  /** Additions that came in a row. They are applied before any other message, and one is on its way; null where there is none. */
  private @Nullable List<Operation.Add> gathered;

  private @Nullable Voting voting;
  private final int timerLagMs;
  private int uses;

  /** Whether a {@link CrdtCommand.Rest} is on its way. */
  private boolean resting;

  /** What the owner is to be asked for. Where another message follows, that has come to nothing, and is thought over. */
  private boolean toRest;

  private boolean toDrop;

  private CrdtCore(
      CrdtHandle handle,
      ObjectScope scope,
      Owner owner,
      Runner<CrdtCommand> runner,
      Deque<CrdtCommand> held,
      Deque<Unanswered> unanswered) {
    this.held = held;
    this.unanswered = unanswered;
    this.handle = handle;
    this.scope = scope;
    this.owner = owner;
    this.runner = runner;
    this.timerLagMs = runner.lagMs();
    this.uses = scope.restedTooSoon(handle) ? IN_USE : 0;
    Effects effects = new Effects();
    this.copy = copy(handle, scope, effects);
    this.rights =
        Rights.of(copy, scope.copies().clock(), scope.settings().restore().timeout(), effects);
  }

  /** Makes the core of a copy, and another one each time that one failed. */
  public static Function<Runner<CrdtCommand>, Core<CrdtCommand>> of(
      CrdtHandle handle, ObjectScope scope, Owner owner) {
    return of(handle, scope, owner, new ArrayList<>());
  }

  /** @param first handed over to the core, which handles it when it is first told anything, and before that */
  static Function<Runner<CrdtCommand>, Core<CrdtCommand>> of(
      CrdtHandle handle, ObjectScope scope, Owner owner, List<CrdtCommand> first) {
    AtomicBoolean began = new AtomicBoolean();
    Deque<CrdtCommand> held = new ArrayDeque<>(0);
    Deque<Unanswered> unanswered = new ArrayDeque<>(0);
    return runner -> {
      CrdtCore core = new CrdtCore(handle, scope, owner, runner, held, unanswered);
      if (began.getAndSet(true)) {
        core.copy.resume();
      }
      core.held.addAll(first);
      first.clear();
      return core;
    };
  }

  @Override
  public void handle(CrdtCommand command) {
    if (voting == null && held.isEmpty()) {
      take(command);
    } else if (!(command instanceof CrdtCommand.Decided)) {
      held.add(command);
    }
    goOn();
    if ((toDrop || toRest) && voting == null && gathered == null && unanswered.isEmpty()) {
      leave(command);
    }
  }

  /** Last, when nothing else is left to do about a message. */
  private void leave(CrdtCommand last) {
    if (toDrop && mayDrop()) {
      owner.drop(runner.ending());
    } else if (toRest
        && last instanceof CrdtCommand.Rest rest
        && rest.version() == handle.published().version()
        && mayRest()) {
      toDrop = false;
      owner.rest(runner.ending());
    } else {
      toDrop = false;
      toRest = false;
      restSoon();
    }
  }

  /** What was held back is next, before anything that comes later. */
  private void goOn() {
    while (true) {
      Voting open = voting;
      if (open != null) {
        Boolean applies = open.decision;
        if (applies == null) {
          return;
        }
        voting = null;
        if (applies) {
          apply(open);
        }
      } else if (held.isEmpty()) {
        return;
      } else {
        take(held.remove());
      }
    }
  }

  private void take(CrdtCommand command) {
    if (command instanceof Operation.Add add && rights == null && copy.ready()) {
      used();
      gather(add);
      return;
    }
    if (gathered != null) {
      applyBefore(command);
    }
    if (command instanceof Operation operation) {
      used();
      operate(operation);
    } else if (command instanceof CrdtCommand.Answer answer) {
      answer.answer().run();
    } else if (command instanceof CrdtCommand.Join join) {
      used();
      copy.join(join.state());
      join.receipt().joined();
      restSoon();
    } else if (command instanceof CrdtCommand.DebounceElapsed) {
      copy.debounceElapsed();
      restSoon();
    } else if (command instanceof CrdtCommand.Confirmed confirmed) {
      copy.confirmed(confirmed.session(), confirmed.number());
    } else if (command instanceof CrdtCommand.Acknowledged acknowledged) {
      copy.acknowledged(acknowledged.peer(), acknowledged.version(), acknowledged.asOfMs());
      toDrop |= copy.isLeaving();
    } else if (command instanceof CrdtCommand.Vote vote) {
      used();
      vote(vote);
    } else if (command instanceof CrdtCommand.HandOver handOver) {
      copy.joinIn(handOver.bundle());
    } else if (command instanceof CrdtCommand.Flush flush) {
      // What was pending leaves once it is on disk, and not before.
      copy.flush(() -> scope.durability().whenSaved(flush.flushed()));
    } else if (command instanceof Rights.Message message) {
      if (rights != null && rights.goOnAfter(message)) {
        release();
      }
    } else {
      takeRare(command);
    }
  }

  private void takeRare(CrdtCommand command) {
    if (command instanceof CrdtCommand.Restored) {
      copy.restored();
      restSoon();
      release();
    } else if (command instanceof CrdtCommand.Expired) {
      copy.expired();
      restSoon();
    } else if (command instanceof CrdtCommand.Unrestore) {
      copy.unrestore();
    } else if (command instanceof CrdtCommand.SessionOver over) {
      copy.sessionOver(over.session());
    } else if (command instanceof CrdtCommand.IntervalChanged) {
      copy.intervalChanged();
    } else if (command instanceof CrdtCommand.Collect) {
      toDrop = true;
    } else if (command instanceof CrdtCommand.Rest) {
      resting = false;
      toRest = true;
    } else if (!(command instanceof CrdtCommand.Decided)) {
      throw new IllegalArgumentException("unknown command: " + command);
    }
  }

  private void gather(Operation.Add add) {
    if (gathered == null) {
      gathered = new ArrayList<>();
      runner.tell(BEGIN);
    }
    gathered.add(add);
    if (gathered.size() == MOST_GATHERED) {
      applyGathered();
    }
  }

  /** Where the additions fail, the message that follows them is for the next core. */
  private void applyBefore(CrdtCommand next) {
    held.addFirst(next);
    applyGathered();
    held.remove();
  }

  private void applyGathered() {
    List<Operation.Add> all = requireNonNull(gathered);
    gathered = null;
    try {
      answer(Operation.Add.performAll(all, copy));
    } catch (RuntimeException e) {
      all.forEach(add -> add.reply().completeExceptionally(e));
      throw e;
    }
  }

  private void used() {
    if (uses < IN_USE) {
      uses++;
    }
  }

  private void operate(Operation operation) {
    if (operation.deadline().isPast(scope.copies().clock())) {
      // Its caller has been told that it is not done in time, or tells itself so.
      operation.answer(new Refused(
          Reason.LATE,
          "",
          "the deadline passed before the operation started; nothing was applied"));
    } else if (rights != null && rights.keepsAll(operation)) {
      operation.answer(copy.read());
    } else if (copy.ready() && (rights == null || !rights.holds(operation))) {
      perform(operation);
    } else if (waiting.size() < scope.settings().limits().stashedOperations()) {
      waiting.add(operation);
      scope.observer().waits(waiting.size());
    } else {
      operation.answer(new Refused(
          Reason.BUSY,
          "",
          "queue limit reached: " + waiting.size()
              + " operations are waiting for the initial fetch of this CRDT "
              + scope.limits().refusedBy(Limit.STASHED_OPERATIONS) + "; try again"));
    }
  }

  private void perform(Operation operation) {
    try {
      answer(operation.performOn(copy));
      if (rights != null) {
        rights.performed(operation);
      }
    } catch (RuntimeException e) {
      operation.reply().completeExceptionally(e);
      throw e;
    }
  }

  /**
   * In the order of the operations: at once or, where functions are told of nothing else, once what they did and saw is on disk. Whoever waits may go on in
   * the thread that answers, which is this one.
   */
  private void answer(Consumer<Boolean> answer) {
    if (!scope.durability().isStrict()) {
      answer.accept(true);
      return;
    }
    Unanswered last = new Unanswered(answer);
    unanswered.add(last);
    scope
        .durability()
        .whenSafeToAnswer(isSafe -> runner.tell(new CrdtCommand.Answer(() -> {
          last.safe = isSafe;
          while (!unanswered.isEmpty() && unanswered.element().safe != null) {
            Unanswered first = unanswered.remove();
            first.answer.accept(Boolean.TRUE.equals(first.safe));
          }
        })));
  }

  /** All that wait go on, in order; some may have to wait again. */
  private void release() {
    for (int left = waiting.size(); left > 0; left--) {
      operate(waiting.remove());
    }
  }

  private void vote(CrdtCommand.Vote vote) {
    if (!copy.ready()) {
      vote.ballot().cannotVote();
    } else if (rights != null && rights.holds(vote.steps())) {
      vote.ballot().cannotVoteBefore(rights.over());
    } else {
      Changes changes = copy.changes();
      List<StepResult> results = check(vote, changes);
      if (vote.areLooks()) {
        vote.ballot().vote(vote.places(), results);
        return;
      }
      @Nullable SessionRequest request = vote.request();
      if (request != null) {
        changes.mark();
      }
      Voting open = new Voting(vote, changes);
      voting = open;
      vote.ballot().vote(vote.places(), results, applies -> {
        if (applies && request != null) {
          copy.note(request, vote.ballot().results(), changes);
        }
        if (!applies) {
          changes.withdraw();
        } else if (vote.joint()) {
          copy.decided(changes);
        }
        open.decision = applies;
        runner.tell(new CrdtCommand.Decided());
      });
    }
  }

  private static List<StepResult> check(CrdtCommand.Vote vote, Changes changes) {
    try {
      List<StepResult> results = new ArrayList<>(vote.steps().size());
      vote.steps().forEach(step -> results.add(changes.perform(step)));
      return results;
    } catch (RuntimeException e) {
      changes.withdraw();
      vote.ballot().failed(e);
      throw e;
    }
  }

  private void apply(Voting decided) {
    try {
      copy.apply(decided.changes, decided.vote.joint());
    } catch (RuntimeException e) {
      decided.vote.ballot().broken(e);
      throw e;
    }
    decided.vote.ballot().applied();
  }

  /** Not before what was changed last is on disk, and handed to those who are told. */
  private void restSoon() {
    if (!resting && mayRest()) {
      resting = true;
      CrdtCommand rest = new CrdtCommand.Rest(handle.published().version());
      scope.durability().whenSaved(() -> runner.tell(rest));
    }
  }

  private boolean mayRest() {
    boolean isUsedOnce = uses < IN_USE && rights == null && handle.hasContent();
    return (copy.mayRest() || ((isUsedOnce || scope.mayRest(handle)) && copy.isQuiet()))
        && (rights == null || !rights.isBusy());
  }

  private boolean mayDrop() {
    Holders now = holders();
    return (rights == null || !rights.keep(now)) && copy.collect(now);
  }

  private Holders holders() {
    return scope.replication().holders(handle.key().object().function());
  }

  /** The next core goes on with what was held; what waits for peers is answered. */
  @Override
  public void failed() {
    if (!held.isEmpty()) {
      runner.tell(BEGIN);
    }
    refuseWaiting();
  }

  @Override
  public void stopped() {
    scope.heap().left();
    if (voting != null) {
      voting.vote.ballot().broken(new NodeLeftException());
    }
    held.forEach(CrdtCore::refuse);
    refuseWaiting();
  }

  private void refuseWaiting() {
    if (gathered != null) {
      gathered.forEach(CrdtCore::refuse);
    }
    waiting.forEach(CrdtCore::refuse);
    if (rights != null) {
      rights.end();
    }
  }

  private static void refuse(CrdtCommand command) {
    if (command instanceof Operation operation) {
      operation.answer(new Refused(
          Reason.UNAVAILABLE,
          "",
          "the CRDT was restarted, or this node is shutting down; try again"));
    }
  }

  /**
   * Joins a state of a peer to a copy that has no core; called by its object. Nothing of either may expire, and the copy is not what a deletion left: then it has nothing
   * of its own to say to what it joins.
   */
  static void join(CrdtHandle handle, ObjectScope scope, Crdt<?> theirs) {
    copy(handle, scope, new Publishing(handle, scope)).join(theirs);
  }

  private static CrdtCopy copy(CrdtHandle handle, ObjectScope scope, CrdtCopy.Effects effects) {
    return new CrdtCopy(
        handle.key(),
        handle.slot(),
        handle.sessions(),
        scope.copies(),
        handle.published(),
        effects);
  }

  /** Performs what a copy decides, as far as that needs no core. */
  private static class Publishing implements CrdtCopy.Effects {
    private final CrdtHandle handle;
    private final ObjectScope scope;

    private Publishing(CrdtHandle handle, ObjectScope scope) {
      this.handle = handle;
      this.scope = scope;
    }

    @Override
    public void publish(Published latest, @Nullable Crdt<?> delta) {
      Published before = handle.published();
      handle.publish(latest, delta);
      scope.table().expires(handle.key().object().function(), latest.nextMs());
      scope.observer().published(handle.key(), before, latest);
    }

    @Override
    public void decided(Crdt<?> state, @Nullable ReplicaId replica) {
      handle.decided(state, replica);
    }

    @Override
    public boolean endsWithholding() {
      return handle.endsWithholding();
    }

    @Override
    public boolean isShared() {
      return handle.isShared();
    }

    @Override
    public boolean hasLegacyExpiryPeers() {
      return scope.replication().hasLegacyExpiryPeers();
    }

    @Override
    public boolean peersInSync() {
      return scope.replication().holdersInSync(handle.key().object().function());
    }

    @Override
    public void held() {
      scope.replication().held(handle.key().object().function());
    }

    @Override
    public void send(Delta delta) {
      scope.publish(Map.of(handle.key(), delta));
    }

    @Override
    public void confirm(NodeId peer) {
      scope.replication().confirm(peer, handle.key());
    }

    @Override
    public void conflict(List<CrdtType> types) {
      List<String> labels = types.stream().map(CrdtType::label).toList();
      LOG.warn(
          "type conflict: '{}' of {} was created concurrently on different nodes as {}. "
              + "Every node serves operations on the {} and rejects the others. Deleting the name removes all of the types.",
          handle.key().name(),
          handle.key().object(),
          String.join(" and ", labels),
          labels.get(0));
    }

    @Override
    public void impersonated() {
      LOG.warn(
          "a peer has updates to {} under this node's replica id that this node did not write; switching to a new replica id",
          handle.key());
    }

    @Override
    public void leaveTogether(Runnable left) {
      throw needsCore();
    }

    @Override
    public void startDebounce(Duration interval) {
      throw needsCore();
    }

    @Override
    public void stopDebounce() {
      throw needsCore();
    }

    @Override
    public void askPeers() {
      throw needsCore();
    }

    private IllegalStateException needsCore() {
      return new IllegalStateException(handle.key() + " has no core");
    }
  }

  /** Performs all that the copy decides, and the fetching of rights. */
  private final class Effects extends Publishing implements RightsFetch.Effects {
    private Effects() {
      super(handle, scope);
    }

    @Override
    public void leftover(boolean isTombstone) {
      owner.leftover(isTombstone);
    }

    @Override
    public void leaveTogether(Runnable left) {
      owner.leaveTogether(left);
    }

    /** Behind what is in the mailbox, an interval of zero lets that join the delta first. */
    @Override
    public void startDebounce(Duration interval) {
      CrdtCommand elapsed = new CrdtCommand.DebounceElapsed();
      if (interval.isZero()) {
        runner.tell(elapsed);
      } else {
        runner.tellAfter(
            CrdtCommand.DebounceElapsed.class,
            interval.toMillis() < 2L * timerLagMs ? interval : interval.minusMillis(timerLagMs),
            elapsed);
      }
    }

    /** A message of an interval of zero that is under way already finds nothing to send, or sends a little early. */
    @Override
    public void stopDebounce() {
      runner.cancel(CrdtCommand.DebounceElapsed.class);
    }

    @Override
    public void askPeers() {
      owner.askPeers();
    }

    /** Rights of an id that a crash takes back would be lost: it is on disk before anybody hears of it. */
    @Override
    public void ask(RightsQuestion question, long number) {
      Runnable ask = () -> scope
          .replication()
          .askForRights(question, () -> runner.tell(new Rights.Answered(number)));
      if (question.asker().equals(handle.durable().replica())) {
        ask.run();
      } else {
        scope.durability().whenSaved(ask);
      }
    }

    @Override
    public Holders holders() {
      return CrdtCore.this.holders();
    }

    @Override
    public void offer(NodeId peer) {
      scope.replication().offerRights(peer, handle.key());
    }

    @Override
    public void startDeadline(long ms, long wait) {
      runner.tellAfter(Rights.Overdue.class, Duration.ofMillis(ms), new Rights.Overdue(wait));
    }
  }
}
