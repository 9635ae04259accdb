package io.miso.node.replication.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CountingMap;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.FetchAnswer;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.grpc.replication.v1.RightsAnswer;
import io.miso.grpc.replication.v1.RightsInvitation;
import io.miso.node.codec.StateCodec;
import io.miso.node.codec.record.Encodable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.log.OutgoingStates;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class LegacyFramesTest {

  private static final ObjectKey DEFAULT = ObjectKey.defaultOf("f");

  static Stream<PeerFrame> frames() {
    Encodable counter =
        Encodable.of(PNCounter.empty().add(new ReplicaId(9, 9, 1), 3).state());
    List<EncodedStates> states = new OutgoingStates()
        .add(new CrdtKey(DEFAULT, "a", CrdtType.PNCOUNTER), counter, true)
        .add(new CrdtKey(DEFAULT, "b", CrdtType.PNCOUNTER), counter, false)
        .add(new CrdtKey(new ObjectKey("g", "cart"), "c", CrdtType.PNCOUNTER), counter, true)
        .encode();
    return Stream.of(
            PeerFrame.newBuilder()
                .setBatch(Batch.newBuilder().setSequence(4).addAllEncoded(states)),
            PeerFrame.newBuilder()
                .setFetchAnswer(FetchAnswer.newBuilder().addComplete(1).addAllStates(states)),
            PeerFrame.newBuilder()
                .setRestoreAnswer(RestoreAnswer.newBuilder().setRequest(4).addAllStates(states)),
            PeerFrame.newBuilder()
                .setRightsAnswer(RightsAnswer.newBuilder().setRequest(4).addAllStates(states)),
            PeerFrame.newBuilder()
                .setRightsInvitation(RightsInvitation.newBuilder().addAllStates(states)))
        .map(PeerFrame.Builder::build);
  }

  @ParameterizedTest
  @MethodSource("frames")
  void frame_hasOnlyMessagesForTheEarlierRelease_andSurvivesBothConversions(PeerFrame frame)
      throws Exception {
    PeerFrame old = LegacyFrames.toMessages(frame);

    assertThat(Frames.states(old)).isEmpty();
    assertThat(LegacyFrames.toRecords(old)).isEqualTo(frame);
  }

  @ParameterizedTest
  @MethodSource("frames")
  void onlyABatch_hasShortAddresses(PeerFrame frame) {
    assertThat(LegacyFrames.updates(LegacyFrames.toMessages(frame)))
        .extracting(each -> each.getAddress().getObjectId())
        .first()
        .isEqualTo(frame.hasBatch() ? "" : DEFAULT.objectId());
  }

  @Test
  void hash_isSentWithoutTheTtlsOfItsFields() throws Exception {
    ReplicaId writer = new ReplicaId(9, 9, 1);
    CountingMap plain =
        CountingMap.empty().put(writer, 1, Value.of("f"), Value.of(1)).state();
    CountingMap expiring = plain.expire(writer, 1, Value.of("f"), 100).state();
    List<EncodedStates> states = new OutgoingStates()
        .add(new CrdtKey(DEFAULT, "h", CrdtType.COUNTING_MAP), Encodable.of(expiring), true)
        .encode();

    PeerFrame old = LegacyFrames.toMessages(PeerFrame.newBuilder()
        .setBatch(Batch.newBuilder().addAllEncoded(states))
        .build());

    assertThat(StateCodec.decode(LegacyFrames.updates(old).get(0).getState())).isEqualTo(plain);
  }
}
