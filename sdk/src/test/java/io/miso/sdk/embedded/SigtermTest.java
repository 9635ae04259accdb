package io.miso.sdk.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** An application that never closes its client keeps its acknowledged writes through SIGTERM. */
final class SigtermTest {
  private static final int HOOK_WRITES = 3;

  /** Writes until its node refuses, and prints each acknowledged sum. Its own hook writes slowly. */
  static final class Application {
    public static void main(String[] arguments) {
      CompletableFuture<Miso> started = new CompletableFuture<>();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        for (int write = 0; write < HOOK_WRITES; write++) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(600));
          counter(started.join(), "hook").add(1);
        }
      }));
      Miso miso = start(Map.of("MISO_SEEDS", arguments[0]));
      started.complete(miso);
      if (miso.awaitData(Duration.ofMinutes(1))) {
        while (true) {
          System.out.println("sum " + counter(miso, "sum").add(1));
        }
      }
    }
  }

  private static EmbeddedClient start(Map<String, String> environment) {
    return EmbeddedMiso.builder()
        .function("sums")
        .environment(environment)
        .config(ConfigFactory.parseString("miso.discovery.methods = [config]"))
        .start();
  }

  private static PNCounter counter(Miso miso, String name) {
    return miso.statefulObject().getPNCounter(name);
  }

  @Test
  void peerHasEveryAcknowledgedWrite_includingThoseOfTheApplicationsHook() throws Exception {
    try (EmbeddedClient peer = start(Map.of())) {
      Process application = new ProcessBuilder(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-XX:+UseSerialGC",
              "-cp",
              System.getProperty("java.class.path"),
              Application.class.getName(),
              "127.0.0.1:" + peer.node().port())
          .redirectErrorStream(true)
          .start();
      long acknowledged = 0;
      try (BufferedReader output = application.inputReader()) {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
          if (line.startsWith("sum ") && ++acknowledged == 1_000) {
            // Unlike Process.destroy, this leaves the output open.
            application.toHandle().destroy();
          }
        }
      } finally {
        application.destroyForcibly().waitFor();
      }

      assertThat(counter(peer, "sum").getValue())
          .isEqualTo(acknowledged)
          .isGreaterThanOrEqualTo(1_000);
      assertThat(counter(peer, "hook").getValue()).isEqualTo(HOOK_WRITES);
    }
  }
}
