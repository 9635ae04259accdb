package io.miso.node.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SettingsFilesTest {
  private static final String VALID = "# Zürich\r\nmiso.sessions.max = 7\r\n";

  @Test
  void byteOrderMark_windowsLineEnds_andLatin1Comments_areAccepted(@TempDir Path folder)
      throws IOException {
    assertThat(load(write(folder, "\uFEFF" + VALID, UTF_8)).getInt("miso.sessions.max"))
        .isEqualTo(7);
    assertThat(load(write(folder, VALID, ISO_8859_1)).getInt("miso.sessions.max"))
        .isEqualTo(7);
  }

  @Test
  void missingFile_isNamed(@TempDir Path folder) {
    assertThatThrownBy(() -> load(folder.resolve("absent.conf")))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContainingAll("absent.conf", "Check the path");
  }

  @Test
  void syntaxError_isReportedWithItsLine(@TempDir Path folder) throws IOException {
    Path file = write(folder, "miso {\n  a }", UTF_8);

    assertThatThrownBy(() -> load(file))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContainingAll("node.conf: 2", "valid HOCON");
  }

  @Test
  void syntaxError_quotesNoValue(@TempDir Path folder) throws IOException {
    for (String text :
        List.of("secret \"hidden\"\na = b", "secret = hidden {}", "url = hidden?a=b")) {
      Path file = write(folder, text, UTF_8);

      assertThatThrownBy(() -> load(file))
          .hasMessageContaining("node.conf")
          .hasMessageNotContaining("hidden")
          .hasNoCause();
    }
  }

  @Test
  void binaryFile_isRejectedInOnePrintableLine(@TempDir Path folder) throws IOException {
    Path file = write(folder, "{ \1\2 }}", UTF_8);

    assertThatThrownBy(() -> load(file))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageMatching("\\P{Cntrl}*valid HOCON\\.");
  }

  @Test
  void fileAndItsIncludes_areReadInUtf16(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("site.conf"), "miso.cluster-name = Zürich\r\n", UTF_16);
    Config config =
        load(write(folder, "include \"site\"\r\ninclude \"absent\"\r\n" + VALID, UTF_16));

    assertThat(config.getString("miso.cluster-name")).isEqualTo("Zürich");
    assertThat(config.getInt("miso.sessions.max")).isEqualTo(7);
  }

  private static Path write(Path folder, String text, Charset encoding) throws IOException {
    return Files.writeString(folder.resolve("node.conf"), text, encoding);
  }

  private static Config load(Path file) {
    return SettingsFiles.load(file);
  }
}
