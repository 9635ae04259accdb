package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Limits;
import io.miso.sdk.remote.session.Call.OperationCall;
import java.util.List;

/** The unanswered operations of a session, in one of the two numberings. */
interface OperationBacklog extends Backlog {

  void add(OperationCall<?> operation);

  /**
   * Starts on a new stream, on which all unanswered operations are sent again.
   *
   * @param survivesRestart true if the node stores results on disk until they are confirmed
   */
  void begin(Limits limits, boolean survivesRestart);

  /** Returns the position of the next operation to send on this stream, or {@link Long#MAX_VALUE}. Later requests wait for it. */
  long nextPosition();

  void results(GroupResults results, long nowNanos);

  void delivered(Delivered report);

  /** Returns true if the node keeps results that it should be told to discard. */
  boolean hasToConfirm();

  /** Makes the next frame confirm results, even if it has no operations. */
  void timeToConfirm();

  /** Removes the operations that wait to be sent. Those of each CRDT are in order. */
  List<OperationCall<?>> removeUnsent();
}
