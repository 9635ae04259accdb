package io.miso.node.recovery;

import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.UncheckedPeer;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.primary.PrimaryCommands;
import io.miso.node.replication.exchange.FrameCompression;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.peer.PeersCore;
import io.miso.node.replication.stream.PeerFaultException;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SiteNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link HistoryCheck} on each stream between its handshake and its replication. Until the check ends, the rest of the node sees the neighbour as offline,
 * and so keeps serving its clients.
 */
public final class RecoveryCore implements Core<Consumer<RecoveryCore>> {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryCore.class);

  /** A node counts as a holder of tombstones once its membership record has spread. Until then they are kept for this long. */
  public static final Duration TOMBSTONE_HOLD = Duration.ofSeconds(30);

  /** After a review, the other peers get this long to connect. Each may know of deletions that the first could not prove. */
  private static final long OTHER_PEERS_MS = 1_000;

  private static final long REFUSAL_NOTICE_MS = 60_000;
  private static final String TICK = "tick";

  /** Work that may use the disk. */
  interface Work<T> {
    T run() throws MalformedStateException, IOException;
  }

  /** A stream that has passed its check. */
  private record Replicating(PeerIdentity neighbour, StreamLink link) {}

  private final RecoveryScope scope;
  private final Runner<Consumer<RecoveryCore>> runner;
  private final Map<NodeId, HistoryCheck> checks = new LinkedHashMap<>();

  /** Pages are judged one at a time, so that two reviews do not set the same value aside. The first one is running. */
  private final Deque<Runnable> judgements = new ArrayDeque<>();

  private final Map<NodeId, Replicating> replicating = new LinkedHashMap<>();
  private final AwaitedReviews awaited;

  /** The neighbours whose next stream begins with the audit of a postponed one; see {@link #auditPartner}. */
  private final Set<String> owedAudits = new HashSet<>();

  private OptionalLong parentSearchEndMs = OptionalLong.empty();
  private long concludeFromMs = Long.MIN_VALUE;
  private long nextNoticeMs = Long.MIN_VALUE;

  /** True until the first stream of a start on a backup. */
  private boolean isRestored;

  private RecoveryCore(RecoveryScope scope, Runner<Consumer<RecoveryCore>> runner) {
    this.scope = scope;
    this.runner = runner;
    this.awaited = new AwaitedReviews(scope.positions(), scope.history().neighbours());
    scope.setAside().setReviews(List.of());
    this.isRestored =
        scope.history().lineage().stored().getRolledBackIn() == scope.history().incarnation();
  }

  public static Function<Runner<Consumer<RecoveryCore>>, Core<Consumer<RecoveryCore>>> of(
      RecoveryScope scope) {
    return runner -> new RecoveryCore(scope, runner);
  }

  @Override
  public void handle(Consumer<RecoveryCore> message) {
    message.accept(this);
    scope.replication().setReviewing(checks.values().stream().anyMatch(HistoryCheck::isCatchingUp));
    scope
        .setAside()
        .setReviews(checks.values().stream()
            .flatMap(check -> check.reviewStatus().stream())
            .toList());
    if (scope.clock().steadyMillis() >= concludeFromMs
        && checks.values().stream().noneMatch(HistoryCheck::delaysOthers)) {
      checks.values().stream()
          .filter(check -> check.phase() == HistoryCheck.Phase.REVIEWED)
          .toList()
          .forEach(HistoryCheck::conclude);
    }
  }

  /** Like {@link #attach}, for a peer. A primary on another machine may be the clone of one that is cut off and still serves, so it gives up that node's id. */
  public void attachPeer(PeerIdentity peer, Seed ownAddress, StreamLink link, Runnable readOn) {
    Optional<String> original = scope
        .replication()
        .table()
        .primaries()
        .nameOfPrimary(scope.directory().view().self());
    if (scope.history().isOnAnotherMachine(ownAddress) && original.isPresent()) {
      if (isNoticeDue()) {
        LOG.warn(
            "this node has the data directory of a primary, but another name and address, so it does not serve as that primary. If the original node is down, take over with '{}'.",
            PrimaryCommands.takeOver(original.get(), scope.settings().nodeName()));
      }
      link.end(Frames.goodbye(Goodbye.Reason.NOT_READY, "the node takes a new id"));
      scope.changeId().run();
      readOn.run();
    } else {
      scope.history().knownAt(ownAddress);
      attach(peer, link, readOn);
    }
  }

  /**
   * Takes a stream that has passed the handshake.
   *
   * @param readOn requests its next frame
   */
  public void attach(PeerIdentity neighbour, StreamLink link, Runnable readOn) {
    if (PeersCore.refusesClaim(
        scope.directory().view(), scope.replication().table(), neighbour, link)) {
      readOn.run();
      return;
    }
    Optional.ofNullable(checks.get(neighbour.id()))
        .ifPresent(earlier -> end(earlier, Frames.goodbye(Goodbye.Reason.DUPLICATE_STREAM, "")));
    if (RecoveryScope.isParent(neighbour)) {
      scope.history().useGrant(Objects.requireNonNull(neighbour.uplink()));
    }
    if (isRestored) {
      isRestored = false;
      awaitOtherPeers();
    }
    if (checks.isEmpty()) {
      runner.tellEvery(
          TICK,
          scope.settings().peers().heartbeatInterval(),
          core -> checks.values().forEach(HistoryCheck::tick));
    }
    HistoryCheck check = new HistoryCheck(this, scope, neighbour, link);
    checks.put(neighbour.id(), check);
    link.handTo(new Receiver(check));
    check.begin();
    readOn.run();
  }

  /** Announces nodes to all peers, including those whose check is running. */
  public void introduce(PeerFrame knownNodes) {
    checks.values().stream()
        .filter(check -> check.neighbour.uplink() == null)
        .forEach(check -> check.link.send(knownNodes));
    scope.peers().tell(peers -> peers.tellAll(knownNodes));
  }

  /** Forgets a node without storage that has shut down. */
  public void departed(NodeId node) {
    scope.positions().forget(node);
    scope.history().neighbours().forget(node);
  }

  private final class Receiver implements StreamLink.Receiver {
    private final HistoryCheck check;

    private Receiver(HistoryCheck check) {
      this.check = check;
    }

    @Override
    public void frame(StreamLink link, PeerFrame frame, Runnable handled) {
      runner.tell(core -> take(check, frame, handled));
    }

    @Override
    public void closed(StreamLink link, @Nullable Throwable cause) {
      resume(check, () -> remove(check));
    }
  }

  /** Only a frame completes a check. The next one is not read before the peer's actor has the stream. */
  private void take(HistoryCheck check, PeerFrame frame, Runnable handled) {
    if (isOpen(check) && frame.hasGoodbye()) {
      refused(check, frame.getGoodbye());
    } else if (isOpen(check) && frame.hasKnownNodes() && check.neighbour.uplink() == null) {
      scope.overlay().introduced().accept(frame.getKnownNodes());
    } else if (isOpen(check)) {
      try {
        check.take(
            FrameCompression.inflate(frame, scope.settings().replication().maxFrameBytes()));
      } catch (MalformedStateException e) {
        failed(check, e);
      }
    }
    if (isOpen(check) && check.isComplete()) {
      remove(check);
      check.record();
      if (awaitsOtherReviews(check)) {
        postpone(check);
        handled.run();
      } else {
        replicate(check, handled);
      }
    } else {
      handled.run();
    }
  }

  private boolean awaitsOtherReviews(HistoryCheck check) {
    List<UncheckedPeer> due = awaited.due(check.theirUncheckedPeers());
    return !due.isEmpty()
        && (!awaited.isOverdue(siteOf(check.neighbour), due, scope.clock().steadyMillis())
            || due.stream().anyMatch(peer -> checks.containsKey(NodeId.of(peer.getNodeId()))));
  }

  /** Returns true for a while after the first call, so that this node can dial the parent's other nodes. */
  boolean awaitsOtherParent() {
    long nowMs = scope.clock().steadyMillis();
    parentSearchEndMs =
        OptionalLong.of(parentSearchEndMs.orElse(nowMs + AwaitedReviews.PATIENCE_MS));
    return nowMs < parentSearchEndMs.getAsLong();
  }

  private static String siteOf(PeerIdentity neighbour) {
    return neighbour.uplink() == null ? SiteNames.OWN : neighbour.uplink().key();
  }

  /** The neighbour connects again, and a child tries the next hub first. */
  private void postpone(HistoryCheck check) {
    if (check.needsAudit()) {
      owedAudits.add(auditPartner(check.neighbour));
    }
    String reason = "a restored or returning peer has to review its data first";
    LOG.info("this node does not replicate with {} yet, because {}", check.neighbour, reason);
    check.link.end(Frames.goodbye(Goodbye.Reason.NOT_READY, reason));
  }

  /** Any node of the parent site can replace another. */
  private static String auditPartner(PeerIdentity neighbour) {
    return RecoveryScope.isParent(neighbour) ? SiteNames.PARENT : neighbour.id().hex();
  }

  private void replicate(HistoryCheck check, Runnable handled) {
    boolean owesAudit = owedAudits.remove(auditPartner(check.neighbour));
    if (RecoveryScope.isParent(check.neighbour)) {
      // Their data arrives now, so a later review would find nothing.
      check
          .theirUncheckedPeers()
          .forEach(peer -> scope.history().neighbours().forgetRemoval(NodeId.of(peer.getNodeId())));
    }
    if (owesAudit || check.needsAudit()) {
      check.link.markRecovery();
    }
    replicating.values().removeIf(stream -> stream.link().isClosed());
    replicating.put(check.neighbour.id(), new Replicating(check.neighbour, check.link));
    PeerIdentity checked = check.checkedNeighbour();
    scope.peers().tell(peers -> peers.attach(checked, check.link, handled));
  }

  /** Returns true if a node has a stream to this one. */
  boolean isConnected(NodeId node) {
    Replicating stream = replicating.get(node);
    return checks.containsKey(node) || (stream != null && !stream.link().isClosed());
  }

  /** Makes some neighbours connect again, so that they learn of a rollback, or of a new entry in {@link UncheckedPeers} before they get its data. */
  void recheck(Predicate<PeerIdentity> selection) {
    PeerFrame goodbye =
        Frames.goodbye(Goodbye.Reason.NOT_READY, "the node has to repeat the history check");
    endReplication(selection, goodbye);
    checks.values().stream()
        .filter(check -> selection.test(check.neighbour))
        .toList()
        .forEach(check -> end(check, goodbye));
  }

  private void endReplication(Predicate<PeerIdentity> selection, PeerFrame goodbye) {
    for (Replicating stream : List.copyOf(replicating.values())) {
      if (selection.test(stream.neighbour())) {
        replicating.remove(stream.neighbour().id());
        stream.link().end(goodbye);
      }
    }
  }

  private void refused(HistoryCheck check, Goodbye goodbye) {
    remove(check);
    check.link.close();
    if (goodbye.getForGood() && check.neighbour.uplink() == null) {
      scope.overlay().departed().accept(check.neighbour);
    }
    if (goodbye.getReason() == Goodbye.Reason.COPIED_NODE_ID
        && !RecoveryScope.isChild(check.neighbour)) {
      scope.changeId().run();
    }
  }

  private boolean isOpen(HistoryCheck check) {
    return check.equals(checks.get(check.neighbour.id()));
  }

  private void remove(HistoryCheck check) {
    checks.remove(check.neighbour.id());
    check
        .tombstoneHold()
        .ifPresent(release -> runner.tellAfter(check, TOMBSTONE_HOLD, core -> release.run()));
    if (checks.isEmpty()) {
      runner.cancel(TICK);
    }
  }

  void end(HistoryCheck check, PeerFrame goodbye) {
    remove(check);
    check.link.end(goodbye);
  }

  /** Ends a check for a reason that an operator has to remove. The next stream tries again. */
  void refuse(HistoryCheck check, String reason) {
    if (isNoticeDue()) {
      LOG.error("this node does not replicate with {}: {}", check.neighbour, reason);
    }
    end(check, Frames.goodbye(Goodbye.Reason.NOT_READY, reason));
  }

  private boolean isNoticeDue() {
    long nowMs = scope.clock().steadyMillis();
    boolean isDue = nowMs >= nextNoticeMs;
    if (isDue) {
      nextNoticeMs = nowMs + REFUSAL_NOTICE_MS;
    }
    return isDue;
  }

  private void failed(HistoryCheck check, Throwable failure) {
    Throwable cause = failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
    if (cause instanceof MalformedStateException) {
      remove(check);
      check.link.end(
          Frames.goodbye(Goodbye.Reason.MALFORMED, String.valueOf(cause.getMessage())),
          new PeerFaultException("sent a malformed frame (" + cause.getMessage() + ")"));
    } else if (cause instanceof IOException || cause instanceof UncheckedIOException) {
      if (check.delaysOthers()) {
        concludeFromMs = scope.clock().steadyMillis()
            + 2 * scope.settings().peers().redialMax().toMillis();
      }
      refuse(
          check,
          "the review of its data failed (" + cause + "); check the disk and MISO_EXPORT_DIR");
    } else {
      if (!(cause instanceof NodeLeftException)) {
        LOG.error("the history check with {} failed; this is a bug", check.neighbour, cause);
      }
      end(check, Frames.goodbye(Goodbye.Reason.NOT_READY, "the history check was interrupted"));
    }
  }

  /** Makes the peers connect again, so that they wait for a review. They would otherwise forward stale data to the peer that could prove its deletion. */
  void suspendReplication() {
    endReplication(
        neighbour -> neighbour.uplink() == null,
        Frames.goodbye(Goodbye.Reason.NOT_READY, "the node reviews its data"));
    awaitOtherPeers();
  }

  void awaitOtherPeers() {
    concludeFromMs = Math.max(concludeFromMs, scope.clock().steadyMillis() + OTHER_PEERS_MS);
  }

  /** Runs an action in the actor, unless the check has ended. Thread-safe. */
  void resume(HistoryCheck check, Runnable action) {
    runner.tell(core -> {
      if (isOpen(check)) {
        action.run();
      }
    });
  }

  /** Runs work on a worker, and continues a check with the result. A failure ends the check. */
  <T> void offload(HistoryCheck check, Work<T> work, Consumer<T> next) {
    continueWith(check, onWorker(work), next);
  }

  /** Like {@link #offload}, for work that returns deletions. They are replicated like a client's, and are on disk before the check continues. */
  void deleteMissed(HistoryCheck check, Work<List<Incoming>> judge, Runnable next) {
    judgements.add(() -> {
      CompletableFuture<Void> saved = onWorker(judge)
          .thenCompose(this::apply)
          .whenComplete((done, failure) -> runner.tell(RecoveryCore::nextJudgement));
      continueWith(check, saved, done -> next.run());
    });
    if (judgements.size() == 1) {
      judgements.element().run();
    }
  }

  private void nextJudgement() {
    judgements.remove();
    Optional.ofNullable(judgements.peek()).ifPresent(Runnable::run);
  }

  private CompletableFuture<Void> apply(List<Incoming> deletions) {
    CompletableFuture<Void> saved = new CompletableFuture<>();
    if (deletions.isEmpty()) {
      saved.complete(null);
    } else {
      scope
          .replication()
          .importStates(
              scope.engine(),
              scope.durability(),
              deletions,
              () -> scope.durability().whenSaved(() -> saved.complete(null)));
    }
    return saved;
  }

  private <T> CompletableFuture<T> onWorker(Work<T> work) {
    return scope.engine().scan(() -> {
      try {
        return work.run();
      } catch (MalformedStateException | IOException e) {
        throw new CompletionException(e);
      }
    });
  }

  private <T> void continueWith(HistoryCheck check, CompletableFuture<T> result, Consumer<T> next) {
    var unused = result.whenComplete((value, failure) ->
        resume(check, failure == null ? () -> next.accept(value) : () -> failed(check, failure)));
  }
}
