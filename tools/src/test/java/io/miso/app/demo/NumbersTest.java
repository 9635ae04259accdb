package io.miso.app.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.terminal.UserFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NumbersTest {

  private static long[] read(String text) throws IOException {
    return Numbers.read(new BufferedReader(new StringReader(text)), "input");
  }

  @Test
  void lines_areIntegersOf64Bits() throws IOException {
    assertThat(read("1\n-2\r\n  +3 \n9223372036854775807\n-9223372036854775808"))
        .containsExactly(1, -2, 3, Long.MAX_VALUE, Long.MIN_VALUE);
  }

  @Test
  void cellInQuotes_isItsInteger() throws IOException {
    assertThat(read("\"1\"\n\"-2\"")).containsExactly(1, -2);
    assertThatThrownBy(() -> read("\"4,000\"")).hasMessageContaining("line 1: '\"4,000\"'");
  }

  @Test
  void badLine_isNamedByItsNumber() {
    assertThatThrownBy(() -> read("1\n2\nthree\n4"))
        .isInstanceOf(UserFailure.class)
        .hasMessage("input, line 3: 'three' is not a 64-bit integer");
  }

  @Test
  void blankLine_isABadLine_butNotAtTheEnd() throws IOException {
    assertThatThrownBy(() -> read("1\n\n\n2")).hasMessageContaining("line 2");
    assertThat(read("1\n2\n\n \r\n")).containsExactly(1, 2);
    assertThatThrownBy(() -> read("\n\n")).hasMessageContaining("empty");
  }

  @Test
  void fileOfAnEditorOrASpreadsheet_isReadInItsEncoding(@TempDir Path directory)
      throws IOException {
    String text = "1\r\n-2\r\n3\r\n";
    for (Charset encoding :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      for (String mark : List.of("", "\ufeff")) {
        Path file = Files.write(directory.resolve("saved"), (mark + text).getBytes(encoding));
        assertThat(Numbers.read(file)).as(encoding + mark).containsExactly(1, -2, 3);
      }
    }
  }

  @Test
  void integerBeyond64Bits_isABadLine() {
    assertThatThrownBy(() -> read("9223372036854775808")).hasMessageContaining("line 1");
  }

  @Test
  void longBadLine_isShortened() {
    assertThatThrownBy(() -> read("x".repeat(1000)))
        .satisfies(e -> assertThat(e.getMessage()).hasSizeLessThan(120));
  }

  @Test
  void emptyInput_isRefused() {
    assertThatThrownBy(() -> read(""))
        .isInstanceOf(UserFailure.class)
        .hasMessageContaining("empty");
  }

  @Test
  void binaryFile_isABadLine(@TempDir Path directory) throws IOException {
    Path file =
        Files.write(directory.resolve("binary"), new byte[] {(byte) 0xff, (byte) 0xfe, 0, 1});
    assertThatThrownBy(() -> Numbers.read(file))
        .isInstanceOf(UserFailure.class)
        .hasMessageContaining("line 1");
  }

  @Test
  void text_isReadBack() throws IOException {
    long[] numbers = Numbers.generate(3000);
    assertThat(read(Numbers.text(numbers))).isEqualTo(numbers);
  }

  @Test
  void generatedNumbers_areTheSameInEveryRun() {
    assertThat(Numbers.generate(100)).isEqualTo(Numbers.generate(100));
    assertThat(Arrays.stream(Numbers.generate(100)).boxed())
        .anyMatch(n -> n < 0)
        .anyMatch(n -> n > 0);
  }
}
