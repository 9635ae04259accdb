package io.miso.node.transport;

import static io.miso.node.transport.Http2Frames.CONTINUATION;
import static io.miso.node.transport.Http2Frames.DATA;
import static io.miso.node.transport.Http2Frames.END_HEADERS;
import static io.miso.node.transport.Http2Frames.END_STREAM;
import static io.miso.node.transport.Http2Frames.HEADERS;
import static io.miso.node.transport.Http2Frames.PADDED;
import static io.miso.node.transport.Http2Frames.RST_STREAM;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.transport.TrafficMeter.Violation;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class TrafficMeterTest {
  private static final int MAX_BLOCK = 20_000;
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

  private final TrafficMeter meter = new TrafficMeter(MAX_BLOCK);

  private static byte[] frame(int type, int flags, int stream, int length) {
    return ByteBuffer.allocate(9 + length)
        .putInt(length << 8 | type)
        .put((byte) flags)
        .putInt(stream)
        .array();
  }

  private void receive(byte[]... parts) {
    for (byte[] part : parts) {
      meter.received(ByteBuffer.wrap(part), 0, part.length);
    }
  }

  private void receive(String text) {
    receive(text.getBytes(US_ASCII));
  }

  private void send(String text) {
    meter.sent(ByteBuffer.wrap(text.getBytes(US_ASCII)), 0, text.length());
  }

  @Test
  void oversizedFrame_isDetectedFromItsHeader() {
    receive(PREFACE);
    receive(frame(DATA, 0, 1, 16_384));
    assertThat(meter.violation()).isNull();
    meter.received(ByteBuffer.wrap(frame(0x42, 0, 0, 16_385)), 0, 9);
    assertThat(meter.violation()).isEqualTo(Violation.FRAME_TOO_LARGE);
  }

  @Test
  void emptyContinuationFrames_countTowardsTheHeaderBlock() {
    receive(PREFACE);
    receive(frame(HEADERS, 0, 1, 0));
    for (int i = 0; i < MAX_BLOCK / 9; i++) {
      assertThat(meter.violation()).isNull();
      receive(frame(CONTINUATION, 0, 1, 0));
    }
    assertThat(meter.violation()).isEqualTo(Violation.HEADERS_TOO_LARGE);
  }

  @Test
  void headers_areHeldUntilTheRequestReachesItsHandler() {
    receive(PREFACE);
    receive(frame(HEADERS, END_HEADERS, 1, 991), frame(HEADERS, END_HEADERS, 3, 991));
    assertThat(meter.heapIfAuthenticated()).isEqualTo(64_000);

    // Akka HTTP keeps waiting after each of these.
    receive(frame(DATA, 0, 1, 0), frame(DATA, PADDED, 1, 1));
    receive(frame(HEADERS, END_HEADERS | END_STREAM, 1, 0));
    assertThat(meter.heapIfAuthenticated()).isEqualTo(64_000);

    receive(frame(DATA, 0, 1, 5), frame(RST_STREAM, 0, 3, 4));
    receive(frame(HEADERS, END_STREAM, 5, 991), frame(CONTINUATION, END_HEADERS, 5, 991));
    assertThat(meter.heapIfAuthenticated()).isZero();
    assertThat(meter.heapIfUnauthenticated()).isGreaterThan(128_000);
  }

  @Test
  void result_doesNotDependOnHowTheBytesAreSplit() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      ByteArrayOutputStream traffic = new ByteArrayOutputStream();
      traffic.writeBytes(PREFACE.getBytes(US_ASCII));
      for (int i = 0; i < 20; i++) {
        traffic.writeBytes(frame(
            random.nextInt(11),
            random.nextInt(256),
            random.nextInt(4),
            random.nextInt(random.nextInt(5) == 0 ? 18_000 : 200)));
      }
      ByteBuffer bytes = ByteBuffer.wrap(traffic.toByteArray());
      TrafficMeter whole = new TrafficMeter(MAX_BLOCK);
      whole.received(bytes, 0, bytes.limit());
      TrafficMeter split = new TrafficMeter(MAX_BLOCK);
      for (int from = 0; from < bytes.limit(); ) {
        int to = Math.min(bytes.limit(), from + random.nextInt(30));
        split.received(bytes, from, to);
        from = to;
      }
      assertThat(split.violation()).as("seed " + seed).isEqualTo(whole.violation());
      assertThat(split.heapIfAuthenticated())
          .as("seed " + seed)
          .isEqualTo(whole.heapIfAuthenticated());
      assertThat(split.heapIfUnauthenticated())
          .as("seed " + seed)
          .isEqualTo(whole.heapIfUnauthenticated());
    }
  }

  @Test
  void framesAfterAnUpgrade_areChecked() {
    receive("GET / HTTP/1.1\r\nUpgrade: h2c\r\n\r\n");
    send("HTTP/1.1 101 Switching Protocols\r\n\r\n");
    receive(PREFACE);
    receive(frame(DATA, 0, 1, 16_385));
    assertThat(meter.violation()).isEqualTo(Violation.FRAME_TOO_LARGE);
  }

  @Test
  void prefaceBeforeTheUpgrade_isAViolation_evenIfItOverlapsTheRequest() {
    receive("POST / HTTP/1.1\r\nUpgrade: h2c\r\n\r\nPRI * HTT" + PREFACE);
    assertThat(meter.violation()).isNull();
    send("HTTP/1.1 101 Switching Protocols\r\n\r\n");
    assertThat(meter.violation()).isEqualTo(Violation.EARLY_UPGRADE);
  }
}
