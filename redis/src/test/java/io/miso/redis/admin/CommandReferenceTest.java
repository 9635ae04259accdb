package io.miso.redis.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.server.AllCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class CommandReferenceTest {
  private static final Path PAGE = Path.of("..", "docs", "redis-commands.md");

  @Test
  void reference_isGeneratedFromTheCurrentTable() throws IOException {
    String generated = CommandReference.of(AllCommands.register().table());
    if (Boolean.getBoolean("miso.regenerate")) {
      Files.writeString(PAGE, generated);
    }

    assertThat(Files.readAllLines(PAGE))
        .withFailMessage(
            "docs/redis-commands.md is stale. Regenerate it with: mvn -pl redis -am test -Dtest=CommandReferenceTest -Dsurefire.failIfNoSpecifiedTests=false -Dmiso.regenerate=true")
        .isEqualTo(generated.lines().toList());
  }
}
