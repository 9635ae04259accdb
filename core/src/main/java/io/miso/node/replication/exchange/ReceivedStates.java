package io.miso.node.replication.exchange;

import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.replication.log.LogCodec;
import io.miso.node.replication.outbox.PeerTraffic;
import java.util.ArrayList;
import java.util.List;

/**
 * The decoded states of a frame.
 *
 * @param parts the states of each of the encoded messages, which are joined in one step each
 */
public record ReceivedStates(List<EncodedStates> encoded, List<List<Incoming>> parts) {

  /** The limit for the inflated size of all compressed states of a frame. */
  public static final long MAX_COMPRESSED_BYTES = 16 << 20;

  /** Many times the size of a range that a node compresses. */
  private static final long MAX_RANGE_BYTES = 4 << 20;

  private static final long MAX_COMPRESSED_STATES = 65_536;

  /**
   * Decodes the result of {@link Frames#states}.
   *
   * @param maxBytes the frame size limit, which also applies to the inflated states
   * @throws MalformedStateException if any state is invalid, or the frame exceeds a limit
   */
  public static ReceivedStates decode(List<EncodedStates> encoded, long maxBytes)
      throws MalformedStateException {
    List<List<Incoming>> parts = new ArrayList<>(encoded.size());
    long bytesLeft = maxBytes;
    long inflatedLeft = MAX_COMPRESSED_BYTES;
    long compressedStates = 0;
    for (EncodedStates each : encoded) {
      boolean isCompressed = each.getInflatedBytes() != 0;
      compressedStates += isCompressed ? Math.max(1, Integer.toUnsignedLong(each.getCount())) : 0;
      if (compressedStates > MAX_COMPRESSED_STATES) {
        throw new MalformedStateException(
            "a frame has more than " + MAX_COMPRESSED_STATES + " compressed states");
      }
      long limit = isCompressed ? Math.min(inflatedLeft, MAX_RANGE_BYTES) : Integer.MAX_VALUE;
      parts.add(LogCodec.decode(each, Math.min(bytesLeft, limit)));
      bytesLeft -= LogCodec.plainBytes(each);
      inflatedLeft -= each.getInflatedBytes();
    }
    return new ReceivedStates(encoded, parts);
  }

  /** Counts the states. Those of one message share its size equally. */
  public void countIn(PeerTraffic traffic) {
    for (int i = 0; i < parts.size(); i++) {
      List<Incoming> part = parts.get(i);
      if (!part.isEmpty()) {
        String function = part.get(0).key().object().function();
        long bytes = encoded.get(i).getSerializedSize();
        int full = 0;
        for (Incoming state : part) {
          full += state.isFull() ? 1 : 0;
        }
        long fullBytes = bytes * full / part.size();
        traffic.statesReceived(function, true, full, fullBytes);
        traffic.statesReceived(function, false, part.size() - full, bytes - fullBytes);
      }
    }
  }
}
