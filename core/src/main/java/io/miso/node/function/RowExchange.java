package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.Heartbeat;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Decides which membership records to send to one peer, and when. Performs no I/O; time is an
 * input. It sends this node's record on every change and the whole table when a stream opens. It
 * resends either if the peer's heartbeats show that it was lost.
 */
public final class RowExchange {
  /** Delays a resend, because the confirming heartbeat may still be in flight. */
  private static final int HEARTBEATS_UNTIL_RESENT = 2;

  /** The peer that receives the records. */
  public record Receiver(NodeId id, long incarnation, long maxFrameBytes) {}

  private final Supplier<FunctionView> view;
  private final long resendMs;
  private final long repairMs;
  private Receiver peer;
  private FunctionRow sent = FunctionRow.getDefaultInstance();
  private long sentMs;
  private long tableMayGoMs;
  private boolean differs;
  private long differsSinceMs;

  public RowExchange(NodeSettings settings, Supplier<FunctionView> view, Receiver peer) {
    this.view = view;
    this.peer = peer;
    this.resendMs =
        HEARTBEATS_UNTIL_RESENT * settings.peers().heartbeatInterval().toMillis();
    this.repairMs = settings.replication().repairInterval().toMillis();
  }

  /** Returns the frames with which a new stream to the peer starts. */
  public List<PeerFrame> attached(Receiver receiver, long nowMs) {
    peer = receiver;
    differs = false;
    List<PeerFrame> frames = new ArrayList<>();
    frames.add(row(view.get().ownRow(), nowMs));
    // The table lacks changes made while the stream opened, so allow an early resend.
    frames.addAll(table(nowMs, resendMs));
    return frames;
  }

  /** Returns the frame for this node's changed record. */
  public PeerFrame row(FunctionRow row, long nowMs) {
    sent = row;
    sentMs = nowMs;
    return PeerFrame.newBuilder().setFunctionRow(row).build();
  }

  /** Returns the next heartbeat for the peer. */
  public PeerFrame heartbeat() {
    FunctionView latest = view.get();
    FunctionRow known = latest.row(peer.id());
    long version =
        known == null || known.getIncarnation() != peer.incarnation() ? 0 : known.getVersion();
    return PeerFrame.newBuilder()
        .setHeartbeat(Heartbeat.newBuilder()
            .setRowVersion(latest.ownRow().getVersion())
            .setKnownRowVersion(version)
            .setTableDigest(latest.digest()))
        .build();
  }

  /** Handles the peer's heartbeat, and returns frames with the records that the peer lacks. */
  public List<PeerFrame> heard(Heartbeat heartbeat, long nowMs) {
    FunctionView latest = view.get();
    List<PeerFrame> frames = new ArrayList<>();
    // Peers ignore the record of a removed node.
    if (!latest.forgottenHere()
        && Long.compareUnsigned(heartbeat.getKnownRowVersion(), sent.getVersion()) < 0
        && nowMs - sentMs > resendMs) {
      frames.add(row(latest.ownRow(), nowMs));
    }
    if (heartbeat.getTableDigest() == latest.digest()) {
      differs = false;
    } else if (!differs) {
      differs = true;
      differsSinceMs = nowMs;
    } else if (nowMs - differsSinceMs > resendMs && nowMs >= tableMayGoMs) {
      frames.addAll(table(nowMs, repairMs));
    }
    return frames;
  }

  /** Returns the whole table, and blocks the next resend for {@code pauseMs}. */
  private List<PeerFrame> table(long nowMs, long pauseMs) {
    tableMayGoMs = nowMs + pauseMs;
    return TableFrames.of(view.get(), peer.id(), peer.maxFrameBytes());
  }
}
