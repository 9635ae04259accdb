package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./miso} in a copy of the repository's outline, with a java that prints its arguments. */
final class LauncherTest {
  /** The second is read by the first. */
  private static final List<String> LAUNCHER = List.of("miso", "dist/src/main/launcher/java.sh");

  @TempDir
  private Path root;

  private final Map<String, String> environment = new HashMap<>();
  private final Set<String> absent = new HashSet<>(Set.of("MISO_JAVA_OPTS"));

  @BeforeEach
  void lookBuilt() throws IOException {
    for (String file : LAUNCHER) {
      Files.createDirectories(root.resolve(file).getParent());
      Files.copy(Path.of("..", file), root.resolve(file));
    }
    Files.createDirectories(root.resolve("node-app/src/main"));
    Files.createDirectories(root.resolve("node-app/target/lib"));
    Files.writeString(root.resolve("pom.xml"), "");
    Files.writeString(root.resolve("node-app/target/miso-node-app-1.jar"), "");
    Files.writeString(root.resolve("node-app/target/launcher.built"), "");
    environment.put("JAVA_HOME", jdk("25.0.1").toString());
  }

  private Path jdk(String version) throws IOException {
    Path home = root.resolve("jdk-" + version);
    Files.createDirectories(home.resolve("bin"));
    Files.writeString(
        home.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
    for (String name : List.of("java", "javac")) {
      Path command = Files.writeString(
          home.resolve("bin").resolve(name),
          "#!/bin/sh\necho \"locale $LC_ALL\"\nprintf '%s\\n' \"$@\"\n");
      assertThat(command.toFile().setExecutable(true)).isTrue();
    }
    return home;
  }

  private record Result(int code, String output) {}

  private ProcessBuilder command(String... arguments) {
    ProcessBuilder builder = new ProcessBuilder("bash", root.resolve("miso").toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().keySet().removeAll(absent);
    builder.environment().putAll(environment);
    return builder.directory(Path.of("/").toFile()).redirectErrorStream(true);
  }

  private Result run(String... arguments) throws IOException, InterruptedException {
    Path output = root.resolve("output");
    Process process = command(arguments).redirectOutput(output.toFile()).start();
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    return new Result(process.exitValue(), Files.readString(output, StandardCharsets.UTF_8));
  }

  @Test
  void builtCheckout_startsTheMainClassWithTheArguments() throws Exception {
    Result result = run("add", "a function", "n", "-5");
    assertThat(result.code()).isZero();
    assertThat(result.output().lines())
        .endsWith("io.miso.app.Main", "add", "a function", "n", "-5");
  }

  @Test
  void optionsOfNewJdks_areKeptFromOldOnes() throws Exception {
    assertThat(run("node").output())
        .contains(
            "-XX:+UseSerialGC", "--sun-misc-unsafe-memory-access=allow", "--enable-native-access");
    environment.put("JAVA_HOME", jdk("17.0.15").toString());
    assertThat(run("node").output())
        .contains("-XX:+UseSerialGC")
        .doesNotContain("--sun-misc-unsafe-memory-access", "--enable-native-access");
  }

  @Test
  void nodeAlone_endsAtOnceWhenItIsOutOfHeap() throws Exception {
    assertThat(run("node").output()).contains("-XX:+ExitOnOutOfMemoryError");
    assertThat(run("get", "function", "name").output())
        .doesNotContain("-XX:+ExitOnOutOfMemoryError");
  }

  @Test
  void optionsOfTheUser_comeAfterOurs() throws Exception {
    environment.put("MISO_JAVA_OPTS", "-Xmx100m -Da=b");
    assertThat(run("node").output())
        .containsSubsequence("-XX:+UseSerialGC", "-Xmx100m\n-Da=b\n", "-cp");
  }

  @Test
  void largeHeap_getsG1_unlessTheUserNamesACollector() throws Exception {
    Path java = Path.of(environment.get("JAVA_HOME"), "bin", "java");
    environment.put("REAL_HOME", System.getProperty("java.home"));
    Files.writeString(
        java,
        "#!/bin/sh\ncase $* in *-version) exec \"$REAL_HOME/bin/java\" \"$@\" ;; esac\necho \"$@\"\n");
    for (String options : List.of("-Xmx4g", "-XX:MaxRAM=20g", "-Xmx1g -Xmx8192M -Da=b")) {
      environment.put("MISO_JAVA_OPTS", options);
      assertThat(run("node").output()).contains("-XX:-UseSerialGC", "-XX:+UseG1GC");
    }
    for (String options : List.of(
        "-XX:MaxRAM=8g", "-Xmx4094m", "-Xmxwrong", "-Xmx8g -Xmx1g", "-Xmx8g -XX:+UseSerialGC")) {
      environment.put("MISO_JAVA_OPTS", options);
      assertThat(run("node").output()).doesNotContain("-XX:+UseG1GC");
    }
    environment.put("MISO_JAVA_OPTS", "-Xmx4g -XX:MaxHeapFreeRatio=45");
    assertThat(run("node").output()).contains("-XX:+UseG1GC").doesNotContain("MinHeapFreeRatio");
  }

  @Test
  void smallHeap_getsASmallerYoungGeneration() throws Exception {
    environment.put("MISO_JAVA_OPTS", "-Xmx128m");
    assertThat(run("node").output())
        .containsSubsequence("-XX:MaxNewSize=32m", "-XX:MaxNewSize=16m", "-Xmx128m");
    environment.put("MISO_JAVA_OPTS", "-Xmx1024m");
    assertThat(run("node").output()).doesNotContain("-XX:MaxNewSize=16m");
  }

  @Test
  void archiveOfClasses_isUsedByANode_unlessTheUserHasOne() throws Exception {
    assertThat(run("node").output()).doesNotContain("SharedArchiveFile");
    Path archive = Files.writeString(root.resolve("node-app/target/classes-25.jsa"), "classes");
    assertThat(run("node").output()).contains("-XX:SharedArchiveFile=" + archive.toRealPath());
    environment.put("MISO_JAVA_OPTS", "-XX:AOTCache=mine");
    assertThat(run("node").output()).doesNotContain("SharedArchiveFile");
  }

  @Test
  void javaThatMakesNoArchiveOfClasses_failsNoBuild() throws Exception {
    Files.delete(stamp());
    standIn("mvn", build(2));
    assertThat(run("build").output())
        .contains("could not create the class archive", "miso: built in");
    assertThat(run("warm-up").code()).isEqualTo(1);
  }

  @Test
  void tooOldJavaHome_isPassedOver() throws Exception {
    environment.put("JAVA_HOME", jdk("11.0.2").toString());
    assertThat(run("help").output())
        .contains("ignoring JAVA_HOME", "does not contain Java 17 or newer");
  }

  @Test
  void systemService_withoutHomeAndLocale_startsInUtf8() throws Exception {
    absent.addAll(List.of("HOME", "LANG", "LANGUAGE", "LC_ALL", "LC_CTYPE"));
    Result result = run("node");
    assertThat(result.code()).isZero();
    assertThat(result.output().lines().findFirst().orElseThrow()).matches("(?i)locale .*utf-?8.*");
  }

  @Test
  void exportedSearchPathOfCd_leadsNowhere() throws Exception {
    environment.put("CDPATH", ".:/");
    Path output = root.resolve("output");
    ProcessBuilder command = new ProcessBuilder("bash", "node-app/../miso", "node");
    command.environment().putAll(environment);
    Process process = command
        .directory(root.toFile())
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    assertThat(Files.readString(output)).contains("io.miso.app.Main");
  }

  @Test
  void localeOfAnotherKind_isReplaced_whereItIsNotInstalled() throws Exception {
    environment.put("LC_ALL", "xx_XX.UTF-8");
    assertThat(run("node").output()).doesNotContain("locale xx_XX").containsIgnoringCase("utf");
  }

  @Test
  void runtimeWithoutCompiler_runsWhatIsBuilt() throws Exception {
    Files.delete(Path.of(environment.get("JAVA_HOME"), "bin", "javac"));
    assertThat(run("node").output()).doesNotContain("ignoring JAVA_HOME").contains("Main\nnode");
  }

  @Test
  void runtimeWithoutCompiler_isToldThatBuildingNeedsOne() throws Exception {
    Files.delete(Path.of(environment.get("JAVA_HOME"), "bin", "javac"));
    Files.delete(stamp());
    standIn("mvn", "exit 1");
    assertThat(run("node").output())
        .contains("JAVA_HOME", "does not contain a JDK 17 or newer (building needs a compiler)");
  }

  @Test
  void nothingBuilt_isBuiltAndMavenIsAskedFor() throws Exception {
    Files.delete(stamp());
    environment.put("PATH", onlyBasicCommands().toString());
    Result result = run("help");
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.output()).contains("MISO is not built yet", "Maven was not found");
  }

  @Test
  void newerSources_areBuilt_butNotByANode() throws Exception {
    changeSources();
    standIn("mvn", build(2));
    assertThat(run("node").output())
        .contains("the sources changed after the last build", "./miso build")
        .contains("miso-node-app-1.jar");
    assertThat(run("help").output()).contains("miso: built in", "miso-node-app-2.jar");
    assertThat(run("node").output()).doesNotContain("sources changed");
  }

  @Test
  void build_leavesAloneWhatNodesRunFrom() throws Exception {
    Files.delete(stamp());
    standIn("mvn", build(2));
    Path running = Path.of(classPath(run("node"))).getParent();
    changeSources();
    standIn("mvn", build(3));
    assertThat(Path.of(classPath(run("status"))).getParent()).isNotEqualTo(running);
    assertThat(running).isDirectoryContaining("glob:**miso-node-app-2.jar");
  }

  /** Programs and scripts have the jars there in their class path. */
  @Test
  void build_leavesTheJarsWhereMavenPutThem() throws Exception {
    Files.delete(stamp());
    standIn("mvn", build(2));
    run("build");
    Path target = root.resolve("node-app/target");
    assertThat(target).isDirectoryContaining("glob:**miso-node-app-2.jar");
    assertThat(target.resolve("lib")).isDirectory();
  }

  @Test
  void builtCheckout_canBeMoved() throws Exception {
    Files.delete(stamp());
    standIn("mvn", build(2));
    run("build");
    Path before = root;
    root = Files.createDirectories(before.resolve("moved"));
    for (String name : List.of("miso", "dist", "pom.xml", "node-app")) {
      Files.move(before.resolve(name), root.resolve(name));
    }
    assertThat(classPath(run("node"))).startsWith(root.toString());
  }

  /** The first entry. */
  private static String classPath(Result result) {
    List<String> lines = result.output().lines().toList();
    return lines.get(lines.indexOf("-cp") + 1).split(":", 2)[0];
  }

  /** What Maven leaves. */
  private String build(int version) {
    Path target = root.resolve("node-app/target");
    Path tools = root.resolve("tools/target");
    return "mkdir -p " + target + "/lib " + tools + "; touch " + target + "/miso-node-app-"
        + version + ".jar " + tools + "/miso-tools-" + version + ".jar";
  }

  @Test
  void newerSources_thatCannotBeBuilt_stopNobody() throws Exception {
    changeSources();
    environment.put("PATH", onlyBasicCommands().toString());
    Result result = run("status");
    assertThat(result.code()).isZero();
    assertThat(result.output()).contains("so the last build is used: Maven was not found");
    assertThat(run("build").code()).isEqualTo(1);
  }

  @Test
  @Timeout(60)
  void buildThatWasKilled_locksNobodyOut() throws Exception {
    Files.delete(stamp());
    Files.createDirectories(
        root.resolve(".miso/build.lock")); // of an earlier release, killed as well
    Path began = root.resolve("began");
    assertThat(new ProcessBuilder("mkfifo", began.toString()).start().waitFor()).isZero();
    standIn("mvn", "echo yes >" + began + "; exec sleep 600");
    Process killed = command("node").start();
    try {
      assertThat(Files.readString(began)).startsWith("yes"); // waits for it
    } finally {
      List<ProcessHandle> all = killed.descendants().toList();
      killed.destroyForcibly().waitFor();
      all.forEach(ProcessHandle::destroyForcibly);
    }
    standIn("mvn", build(2));
    assertThat(run("node").output()).contains("miso: built in", "io.miso.app.Main");
  }

  private Path stamp() {
    return root.resolve("node-app/target/launcher.built");
  }

  private void changeSources() throws IOException {
    Files.writeString(root.resolve("node-app/src/main/New.java"), "");
    Files.setLastModifiedTime(stamp(), FileTime.from(Instant.EPOCH));
  }

  /** A command that comes before all others of its name. */
  private void standIn(String name, String script) throws IOException {
    Path directory = Files.createDirectories(root.resolve("stand-ins"));
    Path command = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + script + "\n");
    assertThat(command.toFile().setExecutable(true)).isTrue();
    environment.put("PATH", directory + ":" + System.getenv("PATH"));
  }

  private Path onlyBasicCommands() throws IOException {
    Path directory = Files.createDirectories(root.resolve("commands"));
    for (String name : List.of(
        "bash", "sed", "head", "find", "dirname", "readlink", "mkdir", "cat", "rm", "rmdir")) {
      for (String place : List.of("/usr/bin", "/bin")) {
        Path command = Path.of(place, name);
        if (Files.exists(command) && !Files.exists(directory.resolve(name))) {
          Files.createSymbolicLink(directory.resolve(name), command);
        }
      }
    }
    return directory;
  }
}
