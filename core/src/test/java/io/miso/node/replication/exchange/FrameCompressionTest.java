package io.miso.node.replication.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.Hello;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FrameCompressionTest {
  private static final long LIMIT = 1 << 20;

  private final Random random = new Random(1);

  private PeerFrame frame(int bytes, int distinctBytes) {
    byte[] content = new byte[bytes];
    for (int i = 0; i < bytes; i++) {
      content[i] = (byte) random.nextInt(distinctBytes);
    }
    return PeerFrame.newBuilder()
        .setHello(Hello.newBuilder().setNodeId(ByteString.copyFrom(content)))
        .build();
  }

  @Test
  void frame_neverGrows_andIsRestored() throws MalformedStateException {
    for (int round = 0; round < 500; round++) {
      PeerFrame frame = frame(random.nextInt(2_000), random.nextInt(1, 257));

      PeerFrame sent = FrameCompression.compress(frame);

      assertThat(sent.getSerializedSize()).isLessThanOrEqualTo(frame.getSerializedSize());
      assertThat(FrameCompression.inflate(sent, LIMIT)).isEqualTo(frame);
    }
  }

  @Test
  void truncatedDataOrAWrongSize_isMalformed() {
    PeerFrame sent = FrameCompression.compress(frame(2_000, 4));
    ByteString data = sent.getCompressed().getData();
    for (int round = 0; round < 500; round++) {
      PeerFrame.Builder damaged = sent.toBuilder();
      if (random.nextBoolean()) {
        damaged.getCompressedBuilder().setData(data.substring(0, random.nextInt(data.size())));
      } else {
        damaged.getCompressedBuilder().setInflatedBytes(random.nextInt() >> random.nextInt(32));
      }

      assertThatThrownBy(() -> FrameCompression.inflate(damaged.build(), LIMIT))
          .isInstanceOf(MalformedStateException.class);
    }
  }

  @Test
  void frameThatInflatesBeyondTheLimit_isRejected() {
    PeerFrame sent = FrameCompression.compress(frame(2_000, 1));

    assertThatThrownBy(() -> FrameCompression.inflate(sent, 1_000))
        .isInstanceOf(MalformedStateException.class)
        .hasMessageContaining("size limit");
  }
}
