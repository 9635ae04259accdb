package io.miso.node.replication.peer;

import io.miso.node.identity.NodeId;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.peer.PeerCore.SyncAnswer;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One sync. It flushes the covered pending changes, then waits until each interested peer has
 * acknowledged or become unreachable, or until enough have acknowledged. It does not wait for a
 * peer to reconnect after its stream broke.
 */
final class SyncCore implements Core<Runnable> {
  private final PeerCore.Scope scope;
  private final PeerTable table;
  private final List<Covered> covered;
  private final int enough;
  private final CompletableFuture<SyncResult> reply;
  private final Runner<Runnable> runner;
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final Map<NodeId, NodeInfo> waiting = new LinkedHashMap<>();

  /** The number of covered objects that each peer has acknowledged. */
  private final Map<NodeId, Integer> progress = new HashMap<>();

  private final List<NodeInfo> acknowledged = new ArrayList<>();
  private final List<NodeInfo> unreachable = new ArrayList<>();

  /** The peers whose heaps are full, or that cannot decode all of the data. */
  private final List<NodeInfo> full = new ArrayList<>();

  private int unflushed;

  /**
   * Starts the sync.
   *
   * @param covered at least one, all of the same function
   * @param enough the number of acknowledging peers that ends the sync; 0 waits for all
   * @param reply cancelling it ends the wait
   */
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  SyncCore(
      PeerCore.Scope scope,
      PeerTable table,
      List<Covered> covered,
      int enough,
      Duration timeout,
      CompletableFuture<SyncResult> reply,
      Runner<Runnable> runner) {
    this.scope = scope;
    this.table = table;
    this.covered = covered;
    this.enough = enough;
    this.reply = reply;
    this.runner = runner;
    runner.tellAfter("timeout", timeout, this::timedOut);
    reply.whenComplete((result, failure) -> {
      if (reply.isCancelled()) {
        runner.tell(() -> finish(List.of()));
      }
    });
    unflushed = covered.size();
    for (Covered each : covered) {
      scope.objects().flush(each.object(), each.crdt(), () -> runner.tell(this::flushed));
    }
  }

  @Override
  public void handle(Runnable message) {
    if (!over.isDone()) {
      message.run();
    }
  }

  private void flushed() {
    if (--unflushed > 0) {
      return;
    }
    for (NodeId node : targets()) {
      @Nullable Mailbox<PeerCore.Command> peer = table.get(node);
      if (peer == null) {
        unreachable.add(described(node));
        continue;
      }
      waiting.put(node, described(node));
      runner.whenOver(peer, () -> forgotten(node));
      for (Covered each : covered) {
        peer.tell(
            new PeerCore.Sync(each, answer -> runner.tell(() -> answered(node, answer)), over));
      }
    }
    finishIfOver();
  }

  private void answered(NodeId node, SyncAnswer answer) {
    boolean isDecided =
        !answer.acknowledged() || progress.merge(node, 1, Integer::sum) == covered.size();
    if (isDecided && waiting.remove(node) != null) {
      (answer.acknowledged() ? acknowledged : answer.full() ? full : unreachable)
          .add(answer.node());
    }
    finishIfOver();
  }

  /** Handles the termination of a peer's actor, before or after it got the request. */
  private void forgotten(NodeId node) {
    @Nullable NodeInfo left = waiting.remove(node);
    if (left != null) {
      unreachable.add(left);
    }
    finishIfOver();
  }

  /**
   * Ends the sync. Peers that were never asked, because the local flush took too long, also count
   * as missing.
   */
  private void timedOut() {
    if (unflushed > 0) {
      targets().forEach(node -> waiting.put(node, described(node)));
    }
    finish(List.copyOf(waiting.values()));
  }

  private List<NodeId> targets() {
    return scope.directory().view().interestedPeers(covered.get(0).object().function());
  }

  /**
   * Ends the sync if possible. Peers that have not responded when enough others have are in no list
   * of the result.
   */
  private void finishIfOver() {
    boolean isEnough = enough > 0 && acknowledged.size() >= enough;
    if (isEnough || waiting.isEmpty()) {
      finish(List.of());
    }
  }

  private void finish(List<NodeInfo> unanswered) {
    List<NodeInfo> missing = new ArrayList<>(unanswered);
    missing.addAll(full);
    over.complete(null);
    reply.complete(new SyncResult(sorted(acknowledged), sorted(missing), sorted(unreachable)));
    runner.stop();
  }

  private NodeInfo described(NodeId node) {
    @Nullable PeerIdentity identity = table.identity(node);
    return identity == null ? new NodeInfo(node.hex(), node.hex(), "") : identity.info();
  }

  private static List<NodeInfo> sorted(List<NodeInfo> nodes) {
    return nodes.stream().sorted(Comparator.comparing(NodeInfo::nodeId)).toList();
  }
}
