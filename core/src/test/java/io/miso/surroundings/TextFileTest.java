package io.miso.surroundings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFileTest {
  private static final List<Charset> ENCODINGS =
      List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE").stream()
          .map(Charset::forName)
          .toList();
  private static final List<String> LINES = List.of("1", "# Zürich 上海 😀", "0a:1b  édge", "x = y");

  @Test
  void textAppendedInAnyEncodings_isReadAsWritten() {
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      StringBuilder expected = new StringBuilder();
      for (int part = random.nextInt(2); part >= 0; part--) {
        StringBuilder text = new StringBuilder();
        for (int line = random.nextInt(3); line >= 0; line--) {
          text.append(LINES.get(random.nextInt(LINES.size()))).append('\n');
        }
        expected.append(text);
        String saved = (random.nextBoolean() ? "\ufeff" : "")
            + text.toString().replace("\n", random.nextBoolean() ? "\r\n" : "\n");
        file.writeBytes(saved.getBytes(ENCODINGS.get(random.nextInt(ENCODINGS.size()))));
      }
      assertThat(TextFile.decode(file.toByteArray()))
          .as("seed " + seed)
          .isEqualTo(expected.toString());
    }
  }

  @Test
  void blankLines_andLinesThatStartWithOtherLetters_keepTheEncoding() {
    String text = "a\n\n日本\n\u3000a1\nb2\n\nédge\n\u3000c3";
    for (Charset encoding : ENCODINGS) {
      assertThat(TextFile.decode(text.getBytes(encoding))).as(encoding.name()).isEqualTo(text);
    }
  }

  @Test
  void bytesThatAreNotUtf8_areReadAsWindows1252() {
    assertThat(TextFile.decode("Zürich €".getBytes(Charset.forName("windows-1252"))))
        .isEqualTo("Zürich €");
  }

  @Test
  void fileAboveTheLimit_isRejected(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "12345");
    assertThat(TextFile.read(file, 5)).isEqualTo("12345");
    assertThatThrownBy(() -> TextFile.read(file, 4)).hasMessageContaining("larger than 4 bytes");
  }
}
