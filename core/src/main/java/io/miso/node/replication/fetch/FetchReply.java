package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.log.OutgoingStates;
import io.miso.node.replication.outbox.DueStates;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * This node's answer to one question of a peer. It contains only states that are on disk.
 *
 * @param weight that of the included replicas
 * @param left the replicas that are too large for the answer, which is complete only once the peer has them
 */
public record FetchReply(
    List<Copies.Copy> included, long weight, Set<CrdtKey> left, boolean isComplete) {

  private static final long MAX_BYTES = 1 << 20;

  /** Returns the total weight of the states in one frame. Encoded text may be three times as large. */
  public static long room(long maxFrameBytes) {
    return Math.min(maxFrameBytes / 4, MAX_BYTES);
  }

  public static FetchReply of(List<Copies.Copy> replicas, long maxWeight) {
    List<Copies.Copy> included = new ArrayList<>(1);
    Set<CrdtKey> left = new HashSet<>();
    long weight = 0;
    boolean isComplete = false;
    for (Copies.Copy replica : replicas) {
      Published state = replica.latest();
      if (state.isEmpty()) {
        continue;
      }
      // A replica without an initial fetch of its own may lack what other peers have.
      isComplete |= state.restored();
      long added = LogRecord.weight(replica.key(), state.weight());
      if (weight + added > maxWeight || state.weight() > DueStates.DIRECT_BYTES) {
        left.add(replica.key());
      } else {
        included.add(replica);
        weight += added;
      }
    }
    return new FetchReply(included, weight, left, isComplete);
  }

  void addTo(OutgoingStates states) {
    included.forEach(each -> states.add(each.key(), each.latest(), true));
  }

  /** Returns the reply as the answer to a deferred question. */
  public RestoreAnswer answer(long request) {
    OutgoingStates states = new OutgoingStates();
    addTo(states);
    return RestoreAnswer.newBuilder()
        .setRequest(request)
        .setComplete(isComplete)
        .addAllStates(states.encode())
        .build();
  }
}
