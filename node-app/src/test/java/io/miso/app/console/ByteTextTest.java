package io.miso.app.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ByteTextTest {

  @ParameterizedTest
  @CsvSource({
    "'', ''",
    "61c3a9, a\u00e9",
    "fffe, \\xff\\xfe",
    "c3a9ff61, \u00e9\\xffa",
    "61e282, a\\xe2\\x82"
  })
  void utf8_isText_andOtherBytesAreEscaped(String hex, String text) {
    assertThat(ByteText.of(HexFormat.of().parseHex(hex))).isEqualTo(text);
  }
}
