package io.miso.node.socket;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.miso.direct.FrameReader;
import io.miso.direct.FrameWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class FramingTest {

  static LongStream seeds() {
    return LongStream.range(0, 40);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void framesAndPings_surviveAnySplit_andOtherUsersOfTheScratchBuffer(long seed)
      throws IOException {
    Random random = new Random(seed);
    Wire wire = new Wire(random);
    FrameWriter writer = new FrameWriter(seed % 2 == 0 ? 0 : 100_000);
    List<ByteString> sent = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      byte[] payload = new byte[random.nextInt(1 << random.nextInt(20))];
      random.nextBytes(payload);
      sent.add(ByteString.copyFrom(payload));
      if (payload.length == 0) {
        writer.addPing();
      } else {
        writer.add(BytesValue.of(sent.get(i)));
      }
      var unused = random.nextBoolean() && writer.flush(wire);
    }
    while (!writer.flush(wire)) {
      assertThat(writer.size()).isPositive();
    }

    byte[] scratch = new byte[8_192];
    FrameReader reader = new FrameReader(scratch);
    List<ByteString> received = new ArrayList<>();
    wire.startReading();
    while (reader.readFrom(wire) >= 0 || reader.hasFrame()) {
      while (reader.hasFrame() && random.nextInt(4) > 0) {
        received.add(
            reader.takePing()
                ? ByteString.EMPTY
                : reader.take(BytesValue.parser(), 1).getValue());
      }
      var unused = reader.releaseScratch();
      Arrays.fill(scratch, (byte) -1);
    }

    assertThat(received).isEqualTo(sent);
    assertThat(reader.releaseScratch()).isZero();
  }

  @Test
  void claimedLength_takesNoMemoryBeforeItsBytesArrive() throws IOException {
    Wire wire = new Wire(new Random(1));
    wire.written.writeBytes(new byte[] {-1, -1, -1, -1, 1, 2, 3});
    wire.startReading();
    FrameReader reader = new FrameReader(new byte[8_192]);

    while (reader.readFrom(wire) >= 0) {
      assertThat(reader.releaseScratch()).isLessThan(8_192);
    }

    assertThat(reader.nextLength()).isEqualTo(0xffff_ffffL);
    assertThat(reader.hasFrame()).isFalse();
  }

  /** Transfers a random number of bytes per call, and sometimes none. */
  private static final class Wire implements ByteChannel {
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final Random random;
    private ByteBuffer unread = ByteBuffer.allocate(0);

    private Wire(Random random) {
      this.random = random;
    }

    void startReading() {
      unread = ByteBuffer.wrap(written.toByteArray());
    }

    private byte[] takeSome(ByteBuffer source, int max) {
      byte[] some = new byte[Math.min(max, random.nextInt(1 << random.nextInt(19)))];
      source.get(some);
      return some;
    }

    @Override
    public int write(ByteBuffer source) {
      byte[] some = takeSome(source, source.remaining());
      written.writeBytes(some);
      return some.length;
    }

    @Override
    public int read(ByteBuffer target) {
      if (!unread.hasRemaining()) {
        return -1;
      }
      byte[] some = takeSome(unread, Math.min(target.remaining(), unread.remaining()));
      target.put(some);
      return some.length;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }
}
