package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.Heartbeat;
import io.miso.node.function.FunctionView;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.Optional;
import java.util.function.Supplier;

/** The latest membership record of a peer that has been applied. Pure. */
final class TheirRow {
  private final Supplier<FunctionView> view;
  private FunctionRow row = FunctionRow.getDefaultInstance();

  TheirRow(Supplier<FunctionView> view) {
    this.view = view;
  }

  /** Forgets the record, because versions start again. */
  void reset() {
    row = FunctionRow.getDefaultInstance();
  }

  /**
   * Returns the record to apply, or empty if it arrived late and is older than the previous one.
   */
  Optional<FunctionRow> taken(FunctionRow merged) {
    if (merged.getIncarnation() == row.getIncarnation()
        && Long.compareUnsigned(merged.getVersion(), row.getVersion()) < 0) {
      return Optional.empty();
    }
    row = merged;
    return Optional.of(merged);
  }

  /**
   * Returns a record that this stream should have delivered, if this node has it from another
   * stream. The peer then considers it delivered and does not resend it.
   *
   * @param known true if a record has arrived on this stream
   */
  Optional<FunctionRow> missed(Heartbeat heartbeat, boolean known, PeerIdentity peer) {
    FunctionRow heard = view.get().row(peer.id());
    boolean lacksIt =
        !known || Long.compareUnsigned(row.getVersion(), heartbeat.getRowVersion()) < 0;
    return lacksIt
            && heard != null
            && heard.getIncarnation() == peer.incarnation()
            && Long.compareUnsigned(heard.getVersion(), heartbeat.getRowVersion()) >= 0
        ? taken(heard)
        : Optional.empty();
  }
}
