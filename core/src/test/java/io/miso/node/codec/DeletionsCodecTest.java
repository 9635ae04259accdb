package io.miso.node.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.DeletionAnswer;
import io.miso.grpc.replication.v1.Replica;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.settings.NodeSettings;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class DeletionsCodecTest {
  private static final Deletions LARGEST = new Deletions(
      LongStream.range(1, Deletions.MAX_IDS)
          .mapToObj(i -> new ReplicaId(-i, i, Long.MAX_VALUE - i))
          .collect(Collectors.toSet()),
      Set.of(Long.MAX_VALUE),
      true);

  @Test
  void answer_comesBackAsItWas() throws MalformedStateException {
    for (Deletions deletions : List.of(Deletions.NONE, Deletions.UNKNOWN, LARGEST)) {
      assertThat(DeletionsCodec.decode(DeletionsCodec.encode(deletions))).isEqualTo(deletions);
    }
  }

  @Test
  void largestAnswer_takesAQuarterOfTheSmallestFrame() {
    assertThat(DeletionsCodec.encode(LARGEST).getSerializedSize())
        .isLessThan((int) NodeSettings.Replication.LEAST_FRAME_BYTES / 4);
  }

  @Test
  void unionBeyondTheLimit_isIncomplete() {
    assertThat(LARGEST.and(LARGEST)).isEqualTo(LARGEST);
    assertThat(LARGEST.and(new Deletions(Set.of(), Set.of(1L), true)))
        .isEqualTo(LARGEST.completeOnlyIf(false));
  }

  @Test
  void invalidOrTooManyIds_areRefused() {
    for (DeletionAnswer.Builder answer : List.of(
        DeletionsCodec.encode(LARGEST).toBuilder().addEpochs(1),
        DeletionAnswer.newBuilder().addEpochs(-1),
        DeletionAnswer.newBuilder().addReplicas(Replica.getDefaultInstance()))) {
      assertThatThrownBy(() -> DeletionsCodec.decode(answer.build()))
          .isInstanceOf(MalformedStateException.class);
    }
  }
}
