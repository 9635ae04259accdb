package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java SDK against the scenarios that hold for every SDK. */
@Timeout(300)
final class ConformanceIT {
  private static final String SCENARIOS =
      Path.of("..", "conformance", "scenarios").toString();

  private static final String SUMS = "\n\\d+ passed, \\d+ failed, \\d+ skipped\n";
  private static final Duration LIMIT = Duration.ofMinutes(4);

  @TempDir
  private Path directory;

  /** {@code .ci/run} runs all scenarios with the built launcher. */
  @Test
  @Tag("long")
  void overDaemons_theJavaSdkPassesTheScenariosOfOneFile() throws Exception {
    try (MisoProcess run = run("--only", "01-counters")) {
      run.awaitOutput(SUMS, LIMIT);
      assertThat(run.awaitExit()).as(run.output()).isZero();
      assertThat(run.output()).containsPattern("\n\\d+ passed, 0 failed, 0 skipped\n");
      assertThat(directory.resolve("temporary")).isEmptyDirectory();
    }
  }

  /** ConformanceSimTest covers the embedded binding in the quick run. */
  @Test
  @Tag("long")
  void embedded_theJavaSdkPassesEveryScenario_butThoseAboutItsConnection() throws Exception {
    try (MisoProcess run = run("--embedded")) {
      run.awaitOutput(SUMS, LIMIT);
      assertThat(run.awaitExit()).as(run.output()).isZero();
      List<String> skipped =
          run.output().lines().filter(line -> line.startsWith("skipped")).toList();
      assertThat(skipped).isNotEmpty().allMatch(line -> line.endsWith("session)"));
    }
  }

  @Test
  void differentAnswer_isToldWithItsLine_andFailsTheRun() throws Exception {
    Files.writeString(directory.resolve("wrong.conf"), """
        scenarios: [{
          title: "Two and two"
          steps: [
            {left: {PNCounter: sum, add: 2}}
            {left: {PNCounter: sum, add: 2, gives: 5}}
          ]
        }]
        """);
    try (MisoProcess run = run("--embedded", "--scenarios", directory.toString())) {
      run.awaitOutput(SUMS, LIMIT);
      assertThat(run.awaitExit()).isEqualTo(1);
      assertThat(run.output())
          .contains("FAILED", "wrong.conf:5  {left: {PNCounter: sum, add: 2, gives: 5}}")
          .contains("left: expected 5, was 4", "0 passed, 1 failed, 0 skipped");
    }
  }

  private MisoProcess run(String... options) {
    List<String> arguments = new ArrayList<>(List.of("conformance"));
    if (!List.of(options).contains("--scenarios")) {
      arguments.addAll(List.of("--scenarios", SCENARIOS));
    }
    arguments.addAll(List.of(options));
    return MisoProcess.start(directory, Map.of(), arguments.toArray(String[]::new));
  }
}
