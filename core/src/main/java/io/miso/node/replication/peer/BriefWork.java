package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.log.LogEntry;
import java.util.List;

/** Decides which of a peer's frames and log entries an event loop handles. For larger ones, the hand-off to a worker costs little in comparison. */
final class BriefWork {

  static final int MAX_BYTES = 32 * 1024;
  static final int MAX_NAMES = 128;

  private BriefWork() {}

  /** Returns true if a frame is frequent and small, and needs neither the disk nor decompression. */
  static boolean includes(PeerFrame frame, Copies copies) {
    return switch (frame.getFrameCase()) {
      case BATCH_ACKNOWLEDGEMENT -> true;
      case BATCH, FETCH_ANSWER, RESTORE_ANSWER ->
        frame.getSerializedSize() <= MAX_BYTES && arePlain(Frames.states(frame));
      case FETCH_REQUEST -> areCheapToRead(frame.getFetchRequest().getAddressesList(), copies);
      default -> false;
    };
  }

  static boolean includes(List<LogEntry> entries) {
    long bytes = 0;
    for (LogEntry entry : entries) {
      bytes += entry.heapBytes();
    }
    return bytes <= MAX_BYTES;
  }

  private static boolean arePlain(List<EncodedStates> states) {
    for (EncodedStates each : states) {
      if (each.getInflatedBytes() != 0) {
        return false;
      }
    }
    return true;
  }

  private static boolean areCheapToRead(List<CrdtAddress> addresses, Copies copies) {
    if (addresses.size() > MAX_NAMES) {
      return false;
    }
    for (CrdtAddress address : Frames.spelledOut(addresses)) {
      if (!copies.isCheapToRead(Frames.object(address), address.getName())) {
        return false;
      }
    }
    return true;
  }
}
