package io.miso.node.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.security.NodeTls;
import io.miso.node.security.TestAuthority;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two ends on a wire in memory, which takes and delivers any number of bytes. */
final class TlsChannelTest {

  private final Random random = new Random(0);
  private final ByteBuffer up = ByteBuffer.allocate(40_000);
  private final ByteBuffer down = ByteBuffer.allocate(40_000);
  private final SSLEngine engine;
  private final TlsChannel client;
  private final TlsChannel server;
  private boolean isClosed;

  TlsChannelTest(@TempDir Path directory) throws Exception {
    NodeTls tls = TestAuthority.tls(new TestAuthority(directory).node("node"));
    engine = tls.forDialling();
    client = new TlsChannel(new End(down, up), engine);
    server = new TlsChannel(new End(up, down), tls.ofCaller());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void bytes_surviveAnySplit_andKeyUpdates(long seed) throws IOException {
    random.setSeed(seed);
    connect();
    byte[] data = new byte[300_000];
    random.nextBytes(data);
    List<ByteBuffer> unsent = List.of(ByteBuffer.wrap(data), ByteBuffer.wrap(data));
    List<ByteArrayOutputStream> received =
        List.of(new ByteArrayOutputStream(), new ByteArrayOutputStream());

    for (int step = 0; step < 5_000; step++) {
      int side = random.nextInt(2);
      TlsChannel end = side == 0 ? client : server;
      if (step % 100 == 20) {
        // In TLS 1.3, this asks both sides for new keys.
        engine.beginHandshake();
      } else if (random.nextBoolean()) {
        end.write(unsent.get(side));
      } else if (end.hasBufferedInput() || (side == 0 ? down : up).position() > 0) {
        ByteBuffer some = ByteBuffer.allocate(1 + someBytes());
        received.get(side).write(some.array(), 0, end.read(some));
      }
    }

    assertThat(received).allSatisfy(each -> assertThat(each.toByteArray()).isEqualTo(data));
    isClosed = true;
    assertThat(readUntilResult()).isEqualTo(-1);
  }

  @Test
  void wire_showsNoData_andADamagedRecordFails() throws IOException {
    connect();
    ByteBuffer secret = StandardCharsets.US_ASCII.encode("a marked value");
    while (secret.hasRemaining() || client.hasUnsentOutput()) {
      client.write(secret);
    }
    assertThat(new String(up.array(), StandardCharsets.ISO_8859_1)).doesNotContain("marked");

    up.array()[up.position() - 1] ^= 1;

    assertThatThrownBy(this::readUntilResult).isInstanceOf(SSLException.class);
  }

  @Test
  void endOfTheStream_failsTheHandshake() {
    isClosed = true;

    assertThatThrownBy(server::handshake).isInstanceOf(EOFException.class);
  }

  private void connect() throws IOException {
    for (int step = 0; step < 1_000; step++) {
      boolean isClientDone = client.handshake();
      if (server.handshake() && isClientDone) {
        return;
      }
    }
    throw new AssertionError("the handshake is stuck");
  }

  private int readUntilResult() throws IOException {
    int count = 0;
    for (int step = 0; step < 1_000 && count == 0; step++) {
      count = server.read(ByteBuffer.allocate(100));
    }
    return count;
  }

  private int someBytes() {
    return random.nextInt(1 << random.nextInt(18));
  }

  private final class End implements ByteChannel {
    private final ByteBuffer in;
    private final ByteBuffer out;

    private End(ByteBuffer in, ByteBuffer out) {
      this.in = in;
      this.out = out;
    }

    @Override
    public int read(ByteBuffer target) {
      if (isClosed && in.position() == 0) {
        return -1;
      }
      int count = moveSome(in.flip(), target);
      in.compact();
      return count;
    }

    @Override
    public int write(ByteBuffer source) {
      return moveSome(source, out);
    }

    private int moveSome(ByteBuffer from, ByteBuffer to) {
      byte[] some = new byte[Math.min(someBytes(), Math.min(from.remaining(), to.remaining()))];
      from.get(some);
      to.put(some);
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
