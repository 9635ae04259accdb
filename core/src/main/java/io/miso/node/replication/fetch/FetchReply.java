package io.miso.node.replication.fetch;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.DueStates;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * This node's answer to one question of a peer. It contains only states that are on disk.
 *
 * @param left the replicas that are too large for the answer, which is complete only once the peer has them
 */
public record FetchReply(RestoreAnswer answer, Set<CrdtKey> left) {
  private static final long MAX_BYTES = 1 << 20;

  public static FetchReply of(
      RestoreRequest request, List<Copies.Copy> replicas, long maxFrameBytes) {
    return of(request.getRequest(), replicas, room(maxFrameBytes));
  }

  /** Returns the total weight of the states in one frame. */
  static long room(long maxFrameBytes) {
    return Math.min(maxFrameBytes / 2, MAX_BYTES);
  }

  static FetchReply of(long request, List<Copies.Copy> replicas, long maxWeight) {
    RestoreAnswer.Builder answer = RestoreAnswer.newBuilder().setRequest(request);
    Set<CrdtKey> left = new HashSet<>();
    long room = maxWeight;
    for (Copies.Copy replica : replicas) {
      CrdtKey key = replica.key();
      Crdt<?> state = replica.latest().state();
      if (state.isEmpty()) {
        continue;
      }
      // A replica without an initial fetch of its own may lack what other peers have.
      answer.setComplete(answer.getComplete() || replica.latest().restored());
      room -= LogRecord.weight(key, state);
      if (room < 0 || state.weight() > DueStates.DIRECT_BYTES) {
        left.add(key);
      } else {
        answer.addUpdates(Frames.update(key, state, true));
      }
    }
    return new FetchReply(answer.build(), left);
  }
}
