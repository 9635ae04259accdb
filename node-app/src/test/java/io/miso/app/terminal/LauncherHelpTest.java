package io.miso.app.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LauncherHelpTest {
  private static final Map<String, String> OPTIONS = Map.of("MISO_JAVA_OPTS", "-Xmx1g");

  @AfterEach
  void forget() {
    System.clearProperty("miso.command");
  }

  @Test
  void whereJavaIsStartedByItself_itsOwnVariableIsNamed() {
    System.setProperty("miso.command", "java @miso");
    assertThat(Launcher.help()).singleElement().asString().contains("JAVA_TOOL_OPTIONS");
    assertThat(Launcher.lostOptions(OPTIONS))
        .isEqualTo(
            "MISO_JAVA_OPTS is ignored because no launcher script runs here. Use JAVA_TOOL_OPTIONS");
    assertThat(Launcher.lostOptions(Map.of("MISO_JAVA_OPTS", " "))).isEmpty();
  }

  @Test
  void aScriptReadsItsVariables() {
    System.setProperty("miso.command", "miso");
    assertThat(String.join("\n", Launcher.help())).contains("JAVA_HOME", "MISO_JAVA_OPTS");
    assertThat(Launcher.lostOptions(OPTIONS)).isEmpty();
  }
}
