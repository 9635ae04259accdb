package io.miso.node.replication.legacy;

import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.CrdtUpdate;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.codec.record.Encodable;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.log.LogCodec;
import io.miso.node.replication.log.OutgoingStates;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the states in a frame between records and the protobuf messages of release 0.3.0. */
public final class LegacyFrames {

  private LegacyFrames() {}

  /** Returns a frame of this node as release 0.3.0 reads it. */
  public static PeerFrame toMessages(PeerFrame frame) {
    if (Frames.states(frame).isEmpty()) {
      return frame;
    }
    List<CrdtUpdate> updates = new ArrayList<>();
    @Nullable ObjectKey before = null;
    for (EncodedStates encoded : Frames.states(frame)) {
      for (Incoming each : LogCodec.decodeOwn(encoded)) {
        ObjectKey object = each.key().object();
        CrdtAddress address = frame.hasBatch()
            ? Frames.shortAddress(object, each.key().name(), before)
            : Frames.address(object, each.key().name());
        updates.add(CrdtUpdate.newBuilder()
            .setAddress(address)
            .setState(StateCodec.encode(readable(each.state())))
            .setFull(each.isFull())
            .build());
        before = object;
      }
    }
    return replace(frame.toBuilder().clearSources(), updates, List.of());
  }

  /** That release has no TTLs for the fields of a hash. After its upgrade, the peer gets them with its first scan. */
  private static Crdt<?> readable(Crdt<?> state) {
    return state instanceof CountingMap hash ? hash.withoutKeyExpiries() : state;
  }

  /**
   * Returns a received frame with records in place of its messages.
   *
   * @throws MalformedStateException if one of those is invalid
   */
  public static PeerFrame toRecords(PeerFrame frame) throws MalformedStateException {
    List<CrdtUpdate> updates = updates(frame);
    if (updates.isEmpty()) {
      return frame;
    }
    List<CrdtAddress> addresses =
        Frames.spelledOut(updates.stream().map(CrdtUpdate::getAddress).toList());
    OutgoingStates records = new OutgoingStates();
    for (int i = 0; i < updates.size(); i++) {
      Crdt<?> state = StateCodec.decode(updates.get(i).getState());
      records.add(
          Frames.key(addresses.get(i), state.type()),
          Encodable.of(state),
          updates.get(i).getFull());
    }
    List<EncodedStates> all = new ArrayList<>(records.encode());
    all.addAll(Frames.states(frame));
    return replace(frame.toBuilder(), List.of(), all);
  }

  /** Returns the states of a frame that are protobuf messages. */
  static List<CrdtUpdate> updates(PeerFrame frame) {
    return switch (frame.getFrameCase()) {
      case BATCH -> frame.getBatch().getUpdatesList();
      case FETCH_ANSWER -> frame.getFetchAnswer().getUpdatesList();
      case RESTORE_ANSWER -> frame.getRestoreAnswer().getUpdatesList();
      case RIGHTS_ANSWER -> frame.getRightsAnswer().getUpdatesList();
      case RIGHTS_INVITATION -> frame.getRightsInvitation().getUpdatesList();
      default -> List.of();
    };
  }

  private static PeerFrame replace(
      PeerFrame.Builder frame, List<CrdtUpdate> updates, List<EncodedStates> states) {
    switch (frame.getFrameCase()) {
      case BATCH ->
        frame
            .getBatchBuilder()
            .clearUpdates()
            .clearEncoded()
            .addAllUpdates(updates)
            .addAllEncoded(states);
      case FETCH_ANSWER ->
        frame
            .getFetchAnswerBuilder()
            .clearUpdates()
            .clearStates()
            .addAllUpdates(updates)
            .addAllStates(states);
      case RESTORE_ANSWER ->
        frame
            .getRestoreAnswerBuilder()
            .clearUpdates()
            .clearStates()
            .addAllUpdates(updates)
            .addAllStates(states);
      case RIGHTS_ANSWER ->
        frame
            .getRightsAnswerBuilder()
            .clearUpdates()
            .clearStates()
            .addAllUpdates(updates)
            .addAllStates(states);
      case RIGHTS_INVITATION ->
        frame
            .getRightsInvitationBuilder()
            .clearUpdates()
            .clearStates()
            .addAllUpdates(updates)
            .addAllStates(states);
      default ->
        throw new IllegalArgumentException(
            "a frame of this kind has no states: " + frame.getFrameCase());
    }
    return frame.build();
  }
}
