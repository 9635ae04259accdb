package io.miso.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsReferenceTest {
  private static final Pattern BLOCK =
      Pattern.compile("<!-- generated: (.+?) -->.*?<!-- end -->", Pattern.DOTALL);

  @ParameterizedTest
  @ValueSource(strings = {"configuration.md", "limits.md"})
  void tables_areGeneratedFromTheCurrentReference(String name) throws IOException {
    Path page = Path.of("..", "docs", name);
    String generated = BLOCK
        .matcher(Files.readString(page))
        .replaceAll(block -> Matcher.quoteReplacement("<!-- generated: " + block.group(1)
            + " -->\n\n" + SettingsReference.table(block.group(1)) + "\n<!-- end -->"));
    if (Boolean.getBoolean("miso.regenerate")) {
      Files.writeString(page, generated);
    }

    assertThat(generated).containsPattern(BLOCK).doesNotContain("|  |");
    assertThat(Files.readAllLines(page))
        .withFailMessage(
            "docs/%s is stale. Regenerate it with: mvn -pl core -am test -Dtest=SettingsReferenceTest -Dsurefire.failIfNoSpecifiedTests=false -Dmiso.regenerate=true",
            name)
        .isEqualTo(generated.lines().toList());
  }
}
