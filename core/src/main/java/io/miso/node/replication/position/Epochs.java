package io.miso.node.replication.position;

import io.miso.grpc.storage.v1.LogEpoch;
import io.miso.grpc.storage.v1.StoredPositions;
import io.miso.node.engine.table.ChangeNumbers;
import java.util.ArrayList;
import java.util.List;

/** The starts of this node. They show whether a peer's position refers to commits that this disk has. Immutable. */
final class Epochs {
  /** A peer that has missed more starts gets everything again. */
  private static final int MAX_EPOCHS = 100;

  private final List<LogEpoch> epochs;

  /** @param lastNumber the number of the last commit before this start */
  Epochs(StoredPositions stored, long incarnation, long nonce, long lastNumber) {
    List<LogEpoch> all = new ArrayList<>(stored.getEpochsList());
    all.add(LogEpoch.newBuilder()
        .setIncarnation(incarnation)
        .setNonce(nonce)
        .setAfter(lastNumber)
        .build());
    this.epochs = List.copyOf(all.subList(Math.max(0, all.size() - MAX_EPOCHS), all.size()));
  }

  long current() {
    return epochs.get(epochs.size() - 1).getIncarnation();
  }

  long currentNonce() {
    return epochs.get(epochs.size() - 1).getNonce();
  }

  /** Returns up to which number a peer with this position has the changes that this node has now. */
  long covered(Position position) {
    long last = Long.MAX_VALUE;
    for (int i = epochs.size() - 1; i >= 0; i--) {
      if (position.isIn(epochs.get(i).getIncarnation(), epochs.get(i).getNonce())) {
        return Math.min(position.covered(), last);
      }
      last = epochs.get(i).getAfter();
    }
    return ChangeNumbers.NONE;
  }

  /** Returns the listed starts, oldest first. */
  List<LogEpoch> all() {
    return epochs;
  }

  void writeTo(StoredPositions.Builder stored) {
    stored.addAllEpochs(epochs);
  }
}
