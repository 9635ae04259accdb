package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DemoIT {
  @TempDir
  private Path directory;

  private MisoProcess demo(String... options) {
    List<String> arguments =
        new ArrayList<>(List.of("demo", "--numbers", "20000", "--chunk-size", "200"));
    arguments.addAll(List.of(options));
    return MisoProcess.start(directory, Map.of(), arguments.toArray(String[]::new));
  }

  private void assertNoFiles() {
    assertThat(directory.resolve("temporary")).isEmptyDirectory();
  }

  private static long correctResults(String output) {
    return output.lines().filter(line -> line.endsWith(" correct")).count();
  }

  /** The quick run covers a demo with daemons through {@code --keep}. */
  @Test
  @Tag("long")
  void daemons_agreeOnTheSumAndNothingIsLeft() throws Exception {
    try (MisoProcess demo = demo("--nodes", "2")) {
      assertThat(demo.awaitExit()).as(demo.output()).isZero();
      assertThat(correctResults(demo.output())).isEqualTo(2);
      assertThat(demo.output()).contains("chunks written: 100 of 100", "in total");
      assertNoFiles();
    }
  }

  /** {@code .ci/run} runs this demo with the built launcher. */
  @Test
  @Tag("long")
  void embeddedNodes_agreeOnTheSum() throws Exception {
    try (MisoProcess demo = demo("--nodes", "2", "--embedded")) {
      assertThat(demo.awaitExit()).as(demo.output()).isZero();
      assertThat(correctResults(demo.output())).isEqualTo(2);
      assertNoFiles();
    }
  }

  @Test
  @Tag("long")
  void nodesThatAreCutApart_countOn_andAgreeAfterwards() throws Exception {
    try (MisoProcess demo = MisoProcess.start(directory, Map.of(), "demo", "--cut")) {
      assertThat(demo.awaitExit()).as(demo.output()).isZero();
      assertThat(demo.output())
          .containsPattern("each adds 1 +2 +2\n")
          .containsPattern("adds 100 +12 +102\n")
          .containsPattern("later +112 +112\n");
      assertNoFiles();
    }
  }

  @Test
  @Tag("long")
  void killedDemo_leavesNoProcessesAndNoFiles() {
    try (MisoProcess demo = demo("--nodes", "2", "--embedded")) {
      // A child that never starts its JVM cannot remove its log.
      MisoProcess.await(
          "two children",
          () -> demo.children().stream().filter(DemoIT::runsOwnJvm).count() == 2);
      List<ProcessHandle> children = demo.children();
      demo.kill();
      MisoProcess.await("no children", () -> children.stream().noneMatch(ProcessHandle::isAlive));
      assertNoFiles();
    }
  }

  @Test
  @Tag("long")
  void keptProcesses_answerTheCommandsThatTheDemoPrints() throws Exception {
    try (MisoProcess demo = demo("--nodes", "1", "--keep")) {
      assertThat(demo.awaitExit()).as(demo.output()).isZero();
      List<ProcessHandle> kept = kept(demo.output());
      try {
        assertThat(kept).hasSize(2).allMatch(ProcessHandle::isAlive);
        long sum = Long.parseLong(command(demo.output(), "get"));
        assertThat(command(demo.output(), "add")).isEqualTo("" + (sum + 5));
        assertThat(command(demo.output(), "status")).contains("all-reduce", "node-1");
      } finally {
        kept.forEach(ProcessHandle::destroy);
      }
      MisoProcess.await("all stopped", () -> kept.stream().noneMatch(ProcessHandle::isAlive));
      assertNoFiles();
    }
  }

  @Test
  void badInput_isOneLineThatNamesTheLine() throws Exception {
    Path input = Files.writeString(directory.resolve("numbers"), "1\n2\nx\n");
    try (MisoProcess demo =
        MisoProcess.start(directory, Map.of(), "demo", "--input", input.toString())) {
      assertThat(demo.awaitExit()).isEqualTo(1);
      assertThat(demo.output()).contains("line 3").hasLineCount(1);
      assertNoFiles();
    }
  }

  /** Between fork and exec a child shows its parent's command line, which sets no heap size. */
  private static boolean runsOwnJvm(ProcessHandle process) {
    return process.info().commandLine().filter(line -> line.contains(" -Xmx")).isPresent();
  }

  private static List<ProcessHandle> kept(String output) {
    Matcher kill = Pattern.compile("  kill ([\\d ]+)").matcher(output);
    assertThat(kill.find()).as(output).isTrue();
    List<ProcessHandle> handles = new ArrayList<>();
    for (String pid : kill.group(1).strip().split(" ", -1)) {
      ProcessHandle.of(Long.parseLong(pid)).ifPresent(handles::add);
    }
    return handles;
  }

  /** Runs the command of that name that the output tells to go on with. */
  private String command(String output, String name) throws InterruptedException {
    Matcher line = Pattern.compile("  \\./miso (" + name + " .*)").matcher(output);
    assertThat(line.find()).as(output).isTrue();
    try (MisoProcess command =
        MisoProcess.start(directory, Map.of(), line.group(1).split(" ", -1))) {
      assertThat(command.awaitExit()).as(command.output()).isZero();
      return command.output().strip();
    }
  }
}
