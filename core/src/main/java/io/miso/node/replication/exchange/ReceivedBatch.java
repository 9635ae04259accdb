package io.miso.node.replication.exchange;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.CrdtUpdate;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.replication.log.LogCodec;
import io.miso.node.replication.outbox.PeerTraffic;
import java.util.ArrayList;
import java.util.List;

/**
 * A decoded batch.
 *
 * @param parts the states that are joined in one step each: the plain updates, and then each log entry
 */
public record ReceivedBatch(Batch batch, List<List<Incoming>> parts) {

  /** The limit for the inflated size of all log entries of a batch. */
  public static final long MAX_ENCODED_BYTES = 16 << 20;

  /** Many times the size of an entry that a node writes. */
  private static final long MAX_ENTRY_BYTES = 4 << 20;

  private static final long MAX_ENCODED_STATES = 65_536;

  /**
   * Decodes a batch.
   *
   * @param maxBytes the frame size limit, which also applies to inflated log entries
   * @throws MalformedStateException if any state is invalid, or the batch exceeds a limit
   */
  public static ReceivedBatch decode(Batch batch, long maxBytes) throws MalformedStateException {
    List<List<Incoming>> parts = new ArrayList<>();
    parts.add(decode(Frames.spelledOut(batch).getUpdatesList()));
    long bytesLeft = Math.min(maxBytes, MAX_ENCODED_BYTES);
    long states = 0;
    for (EncodedStates entry : batch.getEncodedList()) {
      states += Math.max(1, Integer.toUnsignedLong(entry.getCount()));
      if (states > MAX_ENCODED_STATES) {
        throw new MalformedStateException(
            "a batch has more than " + MAX_ENCODED_STATES + " states");
      }
      parts.add(LogCodec.decode(entry, Math.min(bytesLeft, MAX_ENTRY_BYTES)));
      bytesLeft -= LogCodec.plainBytes(entry);
    }
    return new ReceivedBatch(batch, parts);
  }

  /** Decodes updates that have complete addresses. */
  public static List<Incoming> decode(List<CrdtUpdate> updates) throws MalformedStateException {
    List<Incoming> states = new ArrayList<>(updates.size());
    for (CrdtUpdate update : updates) {
      Crdt<?> state = StateCodec.decode(update.getState());
      states.add(
          new Incoming(Frames.key(update.getAddress(), state.type()), state, update.getFull()));
    }
    return states;
  }

  /** Counts the states. Those of a log entry share its size equally. */
  public void countIn(PeerTraffic traffic) {
    List<Incoming> updates = parts.get(0);
    for (int i = 0; i < updates.size(); i++) {
      traffic.statesReceived(
          updates.get(i).key().object().function(),
          updates.get(i).isFull(),
          1,
          batch.getUpdates(i).getSerializedSize());
    }
    for (int i = 1; i < parts.size(); i++) {
      List<Incoming> entry = parts.get(i);
      if (!entry.isEmpty()) {
        String function = entry.get(0).key().object().function();
        long bytes = batch.getEncoded(i - 1).getSerializedSize();
        int full = (int) entry.stream().filter(Incoming::isFull).count();
        long fullBytes = bytes * full / entry.size();
        traffic.statesReceived(function, true, full, fullBytes);
        traffic.statesReceived(function, false, entry.size() - full, bytes - fullBytes);
      }
    }
  }
}
