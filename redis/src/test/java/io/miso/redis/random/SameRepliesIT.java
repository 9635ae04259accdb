package io.miso.redis.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends the same random commands to one node and to a real server. The property {@code miso.redis-server} names its program. */
@Tag("system")
class SameRepliesIT {

  private static final int SEEDS = Integer.getInteger("miso.cases", 200);
  private static final int COMMANDS = 500;

  @Test
  void randomCommands_getTheRepliesOfARealServer() throws IOException, InterruptedException {
    int port = freePort();
    Process server = new ProcessBuilder(
            System.getProperty("miso.redis-server", "redis-server"),
            "--bind",
            "127.0.0.1",
            "--port",
            Integer.toString(port),
            "--save",
            "")
        .redirectErrorStream(true)
        .start();
    try (BufferedReader log = server.inputReader()) {
      assertThat(log.lines().anyMatch(line -> line.contains("Ready to accept"))).isTrue();
      try (TestClient real = new TestClient(port);
          TestClient miso = TestClient.isolated()) {
        for (int seed = 0; seed < SEEDS; seed++) {
          compare(seed, real, miso);
        }
      }
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  /** Redis takes port 0 to mean that it should not listen. */
  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static void compare(int seed, TestClient real, TestClient miso) {
    RandomCommands commands = new RandomCommands(new Random(seed));
    List<String> sent = new ArrayList<>();
    for (int step = 0; step < COMMANDS; step++) {
      String command = step == 0 ? "FLUSHALL" : commands.next();
      sent.add(command);
      assertThat(Contents.call(miso, command))
          .as(() -> "seed " + seed + ": " + command + ", after " + sent)
          .isEqualTo(Contents.call(real, command));
    }
    assertThat(Contents.of(miso)).as("seed %d", seed).isEqualTo(Contents.of(real));
  }
}
