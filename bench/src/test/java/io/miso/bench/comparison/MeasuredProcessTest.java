package io.miso.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class MeasuredProcessTest {
  @Test
  void exitByItself_isACrash() throws Exception {
    try (MeasuredProcess process = startUntilInput()) {
      assertThat(process.hasCrashed()).isFalse();

      process.send("exit");
      Wait.until("it exits", Duration.ofMillis(10), () -> !process.isAlive());

      assertThat(process.hasCrashed()).isTrue();
    }
  }

  @Test
  void kill_isNoCrash() throws IOException {
    try (MeasuredProcess process = startUntilInput()) {
      process.kill();

      assertThat(process.isAlive()).isFalse();
      assertThat(process.hasCrashed()).isFalse();
    }
  }

  private static MeasuredProcess startUntilInput() throws IOException {
    return MeasuredProcess.start(
        "shell", new ProcessBuilder("sh", "-c", "echo ready; read line"), Pattern.compile("ready"));
  }
}
