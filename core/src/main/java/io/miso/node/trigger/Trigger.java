package io.miso.node.trigger;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.TriggerFigures;
import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.grpc.node.v1.TriggerStatus;
import io.miso.grpc.replication.v1.TriggerDefinition;
import io.miso.grpc.replication.v1.TriggerReport.Role;
import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.table.ChangeListeners;
import io.miso.node.engine.table.ChangeListeners.Cause;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Route;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One trigger on one node, from its definition until its removal. The node either delivers it, or follows the node that does.
 *
 * <p>Invariant: the site has delivered each selected change that this node has committed up to its <i>position</i>. A node that takes over scans from there, and the tombstones above it stay.
 */
final class Trigger {
  private static final long HANDOVER_TIMEOUT_MS = 10_000;

  /** Only the starter knows which data is older than the trigger, so its peers give it this time to restart. */
  private static final long ABSENT_STARTER_MS = 120_000;

  final TriggerScope scope;
  final String function;
  final Ledger ledger;
  final ChangedKeys changes = new ChangedKeys();
  final Notices notices;
  final Election election;
  final PurgedLogs purged;
  final ContentSalt salt;
  private final Barrier barrier = new Barrier(this);
  private final Runnable started;
  private final DroppedKeys dropped;
  private final ChangeListeners.Listener ofData = new DataListener();
  private final ChangeListeners.Listener ofLedger =
      (replica, crdt, cause) -> ledgerChanging(crdt, cause);
  private final AtomicBoolean hasNewLetters = new AtomicBoolean();
  private volatile Selection selection;
  private volatile List<Selection> formerSelections = List.of();
  private volatile @Nullable Baseline baseline;
  private volatile long position;
  private TriggerDefinition definition;
  private CloudEvents requests;
  private @Nullable Deliverer deliverer;
  private TriggerFigures figures = TriggerFigures.getDefaultInstance();
  private long starterSeenMs;
  private boolean isHandingOver;
  private boolean isClosed;

  /** @param started marks the definition as started */
  Trigger(TriggerScope scope, TriggerDefinition definition, Runnable started) {
    this.scope = scope;
    this.definition = definition;
    this.started = started;
    this.function = definition.getSpec().getFunction();
    this.selection = new Selection(definition.getSpec());
    this.requests = new CloudEvents(definition.getSpec(), scope.settings);
    this.ledger = new Ledger(scope, definition.getGeneration());
    this.starterSeenMs = scope.nowMs();
    this.salt = new ContentSalt(
        scope.random, definition.getIsStarted() ? ContentSalt.NONE : definition.getGeneration());
    this.dropped = new DroppedKeys(ledger);
    this.purged = new PurgedLogs(this);
    this.notices = new Notices(definition.getName(), scope.clock);
    this.election = new Election(scope, definition.getGeneration());
  }

  /** Starts to follow the changes above a position. */
  void open(long from) {
    rewindTo(from);
    scope.table.listeners().add(function, ofData);
    scope.table.listeners().add(ObjectKey.TRIGGER_FUNCTION, ofLedger);
  }

  /** Like {@link #open}, on the node that records which data is older than the trigger. */
  void openAsStarter() {
    Baseline own = Baseline.fromNow(this);
    baseline = own;
    open(definition.getSpec().getExisting() ? ChangeNumbers.NONE : own.number);
  }

  /** Continues the baseline of an earlier start. {@link #open} must follow. */
  void resumeBaseline(long number) {
    baseline = Baseline.resumed(this, number);
  }

  /** Returns the last commit before the trigger, if this node has yet to record the older data. */
  OptionalLong baselineNumber() {
    Baseline own = baseline;
    return own == null ? OptionalLong.empty() : OptionalLong.of(own.number);
  }

  void startBaseline() {
    Baseline own = baseline;
    if (own != null) {
      own.start(() -> handOver(started));
    }
  }

  private void rewindTo(long number) {
    position = number;
    changes.addUnlisted(new Since(number, scope.nowMs()));
  }

  void close() {
    isClosed = true;
    scope.table.listeners().remove(function, ofData);
    scope.table.listeners().remove(ObjectKey.TRIGGER_FUNCTION, ofLedger);
    if (deliverer != null) {
      deliverer.stop();
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  boolean isDelivering() {
    return deliverer != null;
  }

  /** Returns true if a stopping node has work to finish. */
  boolean isBusy() {
    Baseline own = baseline;
    return deliverer != null || (own != null && own.hasStarted());
  }

  TriggerDefinition definition() {
    return definition;
  }

  Selection selection() {
    return selection;
  }

  CloudEvents requests() {
    return requests;
  }

  /** Keeps the tombstones of the former patterns among some definitions, so that a pattern that returns still finds its deletions. */
  void keepTombstonesOf(List<TriggerDefinition> ofGeneration) {
    formerSelections =
        ofGeneration.stream().skip(1).map(each -> new Selection(each.getSpec())).toList();
  }

  private boolean wasSelected(CrdtKey crdt) {
    List<Selection> former = formerSelections;
    return !former.isEmpty()
        && former.stream().anyMatch(each -> each.contains(crdt.object(), crdt.name()));
  }

  long position() {
    return position;
  }

  /** Takes a later definition of the same generation. */
  void update(TriggerDefinition next) {
    TriggerDefinition previous = definition;
    TriggerSpec before = previous.getSpec();
    TriggerSpec spec = next.getSpec();
    definition = next;
    requests = new CloudEvents(spec, scope.settings);
    if (!Selection.isSame(spec, before) || spec.getConsume() != before.getConsume()) {
      selection = new Selection(spec);
      rewindTo(ChangeNumbers.NONE);
    }
    if (!spec.getUrl().equals(before.getUrl()) || !Selection.isSame(spec, before)) {
      salt.renew();
    }
    if (next.getIsStarted()) {
      baseline = null;
    }
    if (deliverer != null) {
      deliverer.definitionChanged(previous);
    }
  }

  /** Does the periodic work. {@link #decide} must follow. */
  void tick() {
    purged.count();
    dropped.expireReceipts();
    if (scope.mayDeliver()) {
      scope.host.engine().renew(function);
      scope.host.engine().renew(ObjectKey.TRIGGER_FUNCTION);
    }
    Baseline unfinished = baseline;
    if (unfinished != null) {
      unfinished.tick();
    }
    Deliverer own = deliverer;
    if (own != null) {
      if (hasNewLetters.getAndSet(false)) {
        own.readLetters();
      }
      own.checkpoints.tick();
      own.advance();
      figures = own.figures();
    } else if (scope.mayDeliver()) {
      barrier.advance(election.deliveringPeer());
      position = reached();
    }
  }

  /**
   * Starts or stops delivering, and reports to the peers.
   *
   * @param isServing false while the node starts or stops
   */
  void decide(List<PeerLink> peers, boolean isServing) {
    Route route = scope.route(function);
    election.refresh(
        peers, route.kind() == Route.Kind.SERVING, scope.host.engine().isFull(function));
    salt.observe(election.reachable(), deliverer != null);
    if (isServing) {
      startBaseline();
    }
    if (!definition.getIsStarted() && reachesStarter()) {
      starterSeenMs = scope.nowMs();
    }
    boolean isAble = isServing
        && scope.mayDeliver()
        && scope.durability.refusal().isEmpty()
        && !election.defersToPeerWithRoom()
        && (!route.hasFailover() || route.isLocal());
    if (deliverer == null) {
      if (election.contend(isAble
          && !awaitsBaseline()
          && hasCaughtUp(function)
          && hasCaughtUp(ObjectKey.TRIGGER_FUNCTION))) {
        startDelivering();
      }
    } else if (!isAble || election.mustYield() || deliverer.isStopping()) {
      stopDelivering(deliverer);
    }
    if (deliverer == null) {
      election.deliveringPeer().ifPresent(peer -> figures = peer.report().getFigures());
    }
    election.report(
        deliverer == null ? TriggerFigures.getDefaultInstance() : figures, position, salt.shared());
  }

  private boolean awaitsBaseline() {
    return baseline != null
        || (!definition.getIsStarted() && (reachesStarter() || expectsStarter()));
  }

  private boolean reachesStarter() {
    return election.reachable().stream()
        .anyMatch(member -> member.id().toBytes().equals(definition.getStarter()));
  }

  /** In a site without storage, no node returns. */
  private boolean expectsStarter() {
    return !definition.getSpec().getExisting()
        && scope.durability.keeps()
        && scope.nowMs() - starterSeenMs < ABSENT_STARTER_MS;
  }

  boolean hasCaughtUp(String name) {
    return (scope.host.view().wantsHere(name) || scope.route(name).hasFailover())
        && !scope.host.isCatchingUp(name);
  }

  private void startDelivering() {
    barrier.cancel();
    Deliverer own = new Deliverer(this);
    deliverer = own;
    own.start();
    notices.delivering(true);
    started.run();
  }

  /** Keeps the role until the requests in flight have ended, and the peers have their receipts. */
  private void stopDelivering(Deliverer own) {
    own.stop();
    if (own.isIdle() && !isHandingOver) {
      isHandingOver = true;
      handOver(() -> {
        changes.stopListing();
        if (own.queue.hasUnrecordedRequest()) {
          salt.renew();
        }
        changes.addUnlisted(own.checkpoints.oldest());
        deliverer = null;
        isHandingOver = false;
        notices.delivering(false);
      });
    }
  }

  /** Runs an action once the peers that may deliver have the data and the ledger, or after a timeout. */
  private void handOver(Runnable action) {
    long deadlineMs = scope.nowMs() + HANDOVER_TIMEOUT_MS;
    Runnable next =
        Countdowns.of(election.reachable().size() + 1, scope.orAfter(HANDOVER_TIMEOUT_MS, action));
    election.reachable().forEach(member -> handOver(member, deadlineMs, next));
    scope.durability.whenSafe(isSaved -> next.run());
  }

  /** A peer that has just started or learnt of the trigger may not have announced the functions yet. */
  private void handOver(Member member, long deadlineMs, Runnable done) {
    if (member.is(Role.EXCLUDED) || !member.link.isReachable() || scope.nowMs() >= deadlineMs) {
      done.run();
      return;
    }
    transfer(member, isComplete -> {
      if (isComplete) {
        done.run();
      } else {
        scope.later(new Object(), Triggers.TICK_MS, () -> handOver(member, deadlineMs, done));
      }
    });
  }

  /** Sends a peer what it lacks of the ledger and the data. With failover, the primary has all data in any case. */
  void transfer(Member member, Consumer<Boolean> result) {
    scope.host.transfer(
        ObjectKey.TRIGGER_FUNCTION,
        member.id(),
        hasLedger -> scope.execute(() -> {
          if (!hasLedger || scope.route(function).hasFailover()) {
            result.accept(hasLedger);
          } else {
            scope.host.transfer(
                function, member.id(), hasData -> scope.execute(() -> result.accept(hasData)));
          }
        }));
  }

  /** Returns the position that holds once the receipts so far are safe. */
  long reached() {
    // The number first, because a change is announced before it gets one.
    long last = scope.table.numbers().cut();
    return Math.min(
        last,
        changes
            .oldest()
            .min(deliverer == null ? barrier.oldest() : deliverer.checkpoints.oldest())
            .number());
  }

  void advanceTo(long safe) {
    position = Math.min(safe, reached());
  }

  TriggerStatus status() {
    TriggerSpec spec = definition.getSpec();
    String node = deliverer != null
        ? scope.settings.nodeName()
        : election.deliveringPeer().map(peer -> peer.link.identity().name()).orElse("");
    return notices
        .counts()
        .setName(definition.getName())
        .setFunction(function)
        .setKeys(spec.getKeys())
        .setObjects(spec.getObjects())
        .setUrl(spec.getUrl().split("\\?", 2)[0])
        .setBatch(spec.getBatch())
        .setBinary(spec.getBinary())
        .setRemovalMs(Retention.applies(definition) ? definition.getRemovalMs() : 0)
        .setFormerRemovalMs(
            definition.getFormerCount() == 0 ? 0 : definition.getFormer(0).getRemovalMs())
        .setConsume(spec.getConsume())
        .setConfigured(definition.getIsConfigured())
        .setState(state(node))
        .setNode(node)
        .setDeliversHere(deliverer != null)
        .setFigures(figures)
        .build();
  }

  private String state(String node) {
    if (definition.getIsPaused()) {
      return "paused";
    }
    if (node.isEmpty()) {
      return definition.getIsStarted() ? "waiting" : "starting";
    }
    return figures.getLastError().isEmpty() ? "active" : "failing";
  }

  /** A peer's receipt can be for an older state than the one that this node has delivered, so it counts as a change of its key. */
  private void ledgerChanging(CrdtKey crdt, Cause cause) {
    if (cause == Cause.PEER && crdt.object().equals(ledger.object)) {
      Key key = Key.ofReceipt(crdt.name());
      if (key == null) {
        hasNewLetters.set(true);
      } else {
        changes.add(new ChangedKeys.Change(key, false, scope.now()));
      }
    }
  }

  private final class DataListener implements ChangeListeners.Listener {
    @Override
    public void changing(CrdtHandle replica, CrdtKey crdt, Cause cause) {
      if (!selection.contains(crdt.object(), crdt.name())) {
        if (wasSelected(crdt)) {
          replica.share();
        }
        return;
      }
      // Otherwise the delivering node would never learn of a key that is deleted before it is sent.
      replica.share();
      Key key = Key.of(crdt);
      Baseline own = baseline;
      if (own != null) {
        own.changing(key, replica);
      }
      changes.add(new ChangedKeys.Change(
          key,
          crdt.type() == CrdtType.LOG,
          cause == Cause.UNNUMBERED
              ? new Since(replica.number() - 1, scope.nowMs())
              : scope.now()));
    }

    @Override
    public void purging(CrdtKey crdt, AppendLog before, AppendLog after) {
      purged.add(Key.of(crdt), before, after);
    }

    @Override
    public void dropped(CrdtKey crdt) {
      if (scope.mayDeliver() && selection.contains(crdt.object(), crdt.name())) {
        dropped.add(Key.of(crdt));
      }
    }

    @Override
    public boolean needs(CrdtKey crdt, long number) {
      return scope.mayDeliver()
          && (selection.contains(crdt.object(), crdt.name())
              ? number > position || dropped.isFull()
              : wasSelected(crdt));
    }
  }
}
