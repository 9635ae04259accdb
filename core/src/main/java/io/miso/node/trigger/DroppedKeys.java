package io.miso.node.trigger;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The keys whose tombstones this node has dropped, and whose receipts may therefore expire. */
final class DroppedKeys {
  private static final int MAX_KEYS = 50_000;

  private final Ledger ledger;
  private final BlockingQueue<Key> keys = new LinkedBlockingQueue<>();
  private boolean isRunning;

  DroppedKeys(Ledger ledger) {
    this.ledger = ledger;
  }

  /** Returns true if further tombstones have to wait. Thread-safe. */
  boolean isFull() {
    return keys.size() >= MAX_KEYS;
  }

  /** Thread-safe. A standby that erases its copy does not wait, but its primary still has the keys. */
  void add(Key key) {
    if (!isFull()) {
      keys.add(key);
    }
  }

  void expireReceipts() {
    List<Key> page = new ArrayList<>();
    if (!isRunning && keys.drainTo(page, KeyScan.PAGE_KEYS) > 0) {
      isRunning = true;
      ledger.expire(page, () -> {
        isRunning = false;
        expireReceipts();
      });
    }
  }
}
