package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.identity.NodeClock;
import io.miso.node.replication.stream.StreamLink;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Lets event loops and the transport do the steps of an initial fetch while the peer's actor is idle.
 * A caller waits for each step, and waking the actor's thread costs more than the step.
 */
final class FetchShortcut {

  private final ReentrantLock lock = new ReentrantLock();
  private final Peer peer;
  private final NodeClock clock;
  private final BooleanSupplier isMember;

  /** @param isMember returns false if the peer was removed from the cluster, so that its frames are ignored */
  FetchShortcut(Peer peer, NodeClock clock, BooleanSupplier isMember) {
    this.peer = peer;
    this.clock = clock;
    this.isMember = isMember;
  }

  /** Runs the actor's own work. */
  void exclude(Runnable work) {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  void attached(StreamLink link) {
    if (link.hasOwnThread()) {
      link.setShortcut(frame -> tryTake(link, frame));
      peer.fetchTarget().setShortcut(this::tryFlush);
    } else {
      peer.fetchTarget().setShortcut(null);
    }
  }

  private boolean tryTake(StreamLink link, PeerFrame frame) {
    if (!(frame.hasFetchRequest() || frame.hasFetchAnswer()) || !tryEnter()) {
      return false;
    }
    try {
      return peer.uses(link)
          && isMember.getAsBoolean()
          && peer.takeStateless(frame, clock.steadyMillis());
    } finally {
      lock.unlock();
    }
  }

  private boolean tryFlush() {
    if (!tryEnter()) {
      return false;
    }
    try {
      peer.flushFetches(clock.steadyMillis());
      return true;
    } finally {
      lock.unlock();
    }
  }

  private boolean tryEnter() {
    return !lock.isHeldByCurrentThread() && lock.tryLock();
  }
}
