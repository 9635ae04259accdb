package io.miso.node.replication.peer;

import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.PeerComparison;
import io.miso.grpc.node.v1.PeerComparison.Result;
import io.miso.grpc.node.v1.VerifyResponse;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import io.miso.node.site.SiteLink;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** One call of {@code miso verify}. It has the actor of each peer run a round, and collects the results. */
final class VerifyCore implements Core<Runnable> {
  /** Each round holds a table of digests on the heap. */
  private static final int CONCURRENT_ROUNDS = 4;

  /** The peers' actors get this long after the deadline to report what they have found. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  private final VerifyResponse.Builder response = VerifyResponse.newBuilder();
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private final Runner<Runnable> runner;
  private final CompletableFuture<VerifyResponse> reply;
  private int running;

  VerifyCore(
      PeerScope scope,
      PeerTable table,
      String function,
      Duration timeout,
      CompletableFuture<VerifyResponse> reply,
      Runner<Runnable> runner) {
    this.runner = runner;
    this.reply = reply;
    long deadlineMs = scope.clock().steadyMillis() + timeout.toMillis();
    boolean knowsParent = false;
    for (var peer : table.all().entrySet()) {
      PeerIdentity identity = table.identity(peer.getKey());
      knowsParent |=
          identity != null && identity.uplink() != null && identity.uplink().isToParent();
      if (identity != null && !hasMoved(identity, scope)) {
        PeerComparison.Builder entry = add(identity.label(), Result.TIMEOUT);
        waiting.add(() -> peer.getValue()
            .tell(core -> core.peer()
                .verify(
                    function,
                    deadlineMs,
                    result -> runner.tell(() -> {
                      entry.mergeFrom(result);
                      running--;
                    }))));
      }
    }
    // Nodes that have had no connection since this one started have no actor.
    FunctionView view = scope.directory().view();
    view.rows().forEach((node, row) -> {
      if (!node.equals(view.self()) && !view.isGone(node) && table.identity(node) == null) {
        add(label(node, row.getName()), Result.OFFLINE);
      }
    });
    if (!knowsParent && !scope.settings().site().uplinks().isEmpty()) {
      add(NodeLabel.newBuilder().setName("parent site").build(), Result.OFFLINE);
    }
    runner.tellAfter("timeout", timeout.plus(GRACE), runner::stop);
    runner.tell(() -> {});
  }

  /** Returns true for the other end of a former uplink, if its site is linked through other nodes now. */
  private static boolean hasMoved(PeerIdentity node, PeerScope scope) {
    SiteLink link = node.uplink();
    Connections connections = scope.directory().topology().connections();
    return link != null
        && connections.uplinksTo(link.key()).stream()
            .noneMatch(each -> each.node().equals(node.id()))
        && connections.onlineSites().contains(link.key());
  }

  private static NodeLabel label(NodeId node, String name) {
    return NodeLabel.newBuilder()
        .setNodeId(node.hex())
        .setName(name.isEmpty() ? node.hex() : name)
        .build();
  }

  private PeerComparison.Builder add(NodeLabel node, Result result) {
    return response.addPeersBuilder().setNode(node).setResult(result);
  }

  @Override
  public void handle(Runnable message) {
    message.run();
    for (; running < CONCURRENT_ROUNDS && !waiting.isEmpty(); running++) {
      waiting.remove().run();
    }
    if (running == 0) {
      runner.stop();
    }
  }

  @Override
  public void stopped() {
    reply.complete(response.build());
  }
}
