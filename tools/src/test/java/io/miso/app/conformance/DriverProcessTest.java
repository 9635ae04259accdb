package io.miso.app.conformance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DriverProcessTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"id\":1,\"answer\":null,\"error\":\"timeout\"}|is not a JSON object",
        "{\"id\":1,\"result\":5}|sent neither"
      })
  void responseOfAnUnknownForm_isNoSuccess(
      String response, String reason, @TempDir Path directory) {
    List<String> script = List.of("sh", "-c", "read -r command; echo \"$0\"", response);
    try (DriverProcess driver =
        DriverProcess.start("left", script, Map.of(), directory.resolve("log"), line -> {})) {
      assertThatThrownBy(() -> driver.ask(Map.of("do", "read"))).hasMessageContaining(reason);
    }
  }
}
