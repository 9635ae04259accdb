package io.miso.app.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class ProtocolTest {
  @Test
  void textWithLineSeparators_isWrittenAsOneLine() {
    Map<String, Object> command = Map.of("value", "a\nb\rd\u2028e\\\u2029f");

    String line = Protocol.write(command);

    assertThat(line).doesNotContainPattern("\\R");
    assertThat(Protocol.read(line)).isEqualTo(command);
  }
}
