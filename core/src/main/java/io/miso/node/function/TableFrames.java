package io.miso.node.function;

import com.google.protobuf.MessageLite;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.node.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Splits a node's membership records and removal marks into frames that a peer accepts. */
final class TableFrames {
  private static final Logger LOG = LoggerFactory.getLogger(FunctionRows.LOGGER_NAME);

  /** An upper bound for the tags and lengths around one record or mark, or around the table. */
  private static final int OVERHEAD = 16;

  /** Small enough not to delay the following frames for long. */
  private static final long MOST_BYTES = 1 << 20;

  private final List<PeerFrame> frames = new ArrayList<>();
  private final long maxFrameBytes;
  private FunctionTable.Builder open = FunctionTable.newBuilder();
  private long openBytes;

  private TableFrames(long maxFrameBytes) {
    this.maxFrameBytes = maxFrameBytes;
  }

  /**
   * Returns the frames for a peer, or none if there is nothing to send.
   *
   * @param peer the receiver, whose own record is omitted
   * @param maxFrameBytes the largest frame that the peer accepts
   */
  static List<PeerFrame> of(FunctionView view, NodeId peer, long maxFrameBytes) {
    TableFrames cut = new TableFrames(maxFrameBytes);
    view.marks().forEach(cut::add);
    view.rows().forEach((node, row) -> {
      if (!node.equals(peer)) {
        cut.add(row);
      }
    });
    view.sites().all().forEach(site -> cut.add(site.record()));
    cut.close();
    return cut.frames;
  }

  private void add(GoneNode mark) {
    makeRoom(mark);
    open.addGone(mark);
  }

  private void add(SiteRecord site) {
    makeRoom(site);
    open.addSites(site);
  }

  private void add(FunctionRow row) {
    if (row.getSerializedSize() + 2L * OVERHEAD > maxFrameBytes) {
      LOG.warn(
          "cannot send the membership record of node {} to a peer: it has {} bytes, and the peer accepts at most {} per frame",
          NodeId.of(row.getNodeId()),
          row.getSerializedSize(),
          maxFrameBytes);
      return;
    }
    makeRoom(row);
    open.addRows(row);
  }

  private void makeRoom(MessageLite part) {
    int bytes = part.getSerializedSize() + OVERHEAD;
    if (openBytes > 0 && openBytes + bytes + OVERHEAD > Math.min(maxFrameBytes, MOST_BYTES)) {
      close();
    }
    openBytes += bytes;
  }

  private void close() {
    if (openBytes > 0) {
      frames.add(PeerFrame.newBuilder().setFunctionTable(open).build());
      open = FunctionTable.newBuilder();
      openBytes = 0;
    }
  }
}
