package io.miso.node.replication.sync;

import io.miso.node.operation.SyncResult.NodeInfo;

/** The outcome of a sync with this peer. */
public record SyncAnswer(NodeInfo node, SyncOutcome outcome) {
  public boolean acknowledged() {
    return outcome == SyncOutcome.SAVED;
  }
}
