package io.miso.node.replication.peer;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.PeerScope;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/** One wait, on a peer's actor, until that peer has this node's earlier writes to the databases of some functions. */
final class WriteBarrier {
  /** A peer that is far behind gets its messages before the writes, so that they neither go stale nor overflow their queue. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final PeerScope scope;
  private final Peer peer;
  private final Runner<PeerCore.Command> runner;
  private final Set<String> functions;
  private final Runnable done;
  private final Consumer<Boolean> waiter;
  private boolean isOver;

  /** @param done runs once, in a later message of the actor */
  WriteBarrier(
      PeerScope scope,
      Peer peer,
      Runner<PeerCore.Command> runner,
      Set<String> functions,
      Runnable done) {
    this.scope = scope;
    this.peer = peer;
    this.runner = runner;
    this.functions = functions;
    this.done = done;
    this.waiter = acknowledged -> runner.tell(core -> finish());
  }

  void start() {
    runner.tellAfter(this, TIMEOUT, core -> finish());
    scope.objects().flushDatabases(functions, () -> runner.tell(core -> flushed()));
  }

  /** Waits for the peer. The flushed changes have reached its outbox, because their messages came first. */
  private void flushed() {
    if (!isOver) {
      peer.awaitQueued(this::covers, waiter, scope.clock().steadyMillis());
    }
  }

  private boolean covers(CrdtKey key) {
    return functions.contains(key.object().function()) && key.object().isDatabase();
  }

  private void finish() {
    if (!isOver) {
      isOver = true;
      runner.cancel(this);
      peer.stopWaiting(waiter);
      done.run();
    }
  }
}
