package io.miso.node;

import io.miso.node.actor.Lives;
import io.miso.node.function.FunctionView;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.replication.peer.PeerReplication;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One wait until a node has received a function's data from its peers. */
final class InitialLoad {
  private static final long POLL_MS = 20;

  /** A starting JVM with a fraction of a core can need most of this time for its first connection. */
  private static final Duration PATIENCE_WITHOUT_STORAGE = Duration.ofMinutes(1);

  private final Lives lives;
  private final String function;
  private final CompletableFuture<Void> loaded = new CompletableFuture<>();

  /** When the node last had a connected peer to load from, or else when the wait began. */
  private long loadingAtMs;

  private InitialLoad(Lives lives, String function) {
    this.lives = lives;
    this.function = function;
    this.loadingAtMs = lives.clock().steadyMillis();
  }

  /** See {@link LocalNode#whenLoaded}. */
  static CompletionStage<Void> await(Lives lives, String function) {
    InitialLoad load = new InitialLoad(lives, function);
    load.poll();
    return load.loaded;
  }

  private void poll() {
    if (lives.over().toCompletableFuture().isDone()) {
      loaded.completeExceptionally(new NodeLeftException());
    } else if (isLoaded()) {
      loaded.complete(null);
    } else {
      var unused = lives.clock().after(POLL_MS, this::poll);
    }
  }

  private boolean isLoaded() {
    PeerReplication replication = lives.node().replication();
    long nowMs = lives.clock().steadyMillis();
    boolean hasSource = replication.canAskHolder(function);
    if (replication.delaysListings(function) || (hasSource && replication.isPartial(function))) {
      loadingAtMs = nowMs;
      return false;
    }
    Duration patience = lives.node().storage().isPresent()
        ? lives.settings().restore().firstRoundTimeout()
        : PATIENCE_WITHOUT_STORAGE;
    return hasSource || !mayHaveUnconnectedHolder() || nowMs - loadingAtMs >= patience.toMillis();
  }

  /** Any peer reports the holders. Without a peer, only a conclusive discovery shows that there is none. */
  private boolean mayHaveUnconnectedHolder() {
    FunctionView view = lives.node().directory().view();
    return view.rows().size() > 1
        ? !view.holdingPeers(function).isEmpty()
        : lives.node().firstRound().isInconclusive()
            || lives.node().firstRound().awaitsRedials();
  }
}
