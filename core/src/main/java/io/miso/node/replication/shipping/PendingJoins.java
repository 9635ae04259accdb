package io.miso.node.replication.shipping;

import io.miso.node.replication.position.Joined;
import java.util.ArrayList;
import java.util.List;

/**
 * Third nodes' changes that a peer's actor has yet to defer. The actor takes them before each message, so a received batch need not wake the actors of all
 * other peers. Thread-safe.
 */
public final class PendingJoins {
  /** Bounds the memory that waits for the actor's next heartbeat. */
  private static final int WAKING_SIZE = 32;

  private List<Joined> joins = new ArrayList<>();

  /** Returns true if the actor must be woken. */
  public synchronized boolean add(Joined joined) {
    joins.add(joined);
    return joins.size() == WAKING_SIZE;
  }

  public synchronized List<Joined> takeAll() {
    if (joins.isEmpty()) {
      return List.of();
    }
    List<Joined> taken = joins;
    joins = new ArrayList<>();
    return taken;
  }
}
