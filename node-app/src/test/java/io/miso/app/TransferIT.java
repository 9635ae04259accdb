package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.DaemonCluster.Daemon;
import io.miso.grpc.node.v1.FunctionStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Export, import and doctor as a person runs them, with daemons. */
final class TransferIT {
  private static final int CRDTS = 4_000;

  /** As JSON has them. */
  private static final List<String> HOSTILE = List.of(
      "<script>alert(1)</script>",
      "=cmd|' /C calc'!A0",
      "\\\"'`",
      "a\\nb\\r\\nc",
      "\\u2028\\u0085",
      "\\u202eright to left \u05d0",
      "\\u001b[2J",
      "\ud83d\ude00 %s \\\\");

  @TempDir
  private Path directory;

  private MisoProcess command(Daemon node, String... arguments) {
    return MisoProcess.start(
        List.of(),
        CommandsOfNodes.class,
        directory,
        Map.of("MISO_HOST_IP", "127.0.0.1", "MISO_HOST_PORT", "" + node.port()),
        arguments);
  }

  private String run(int expected, Daemon node, String... arguments) throws Exception {
    try (MisoProcess command = command(node, arguments)) {
      int code = command.awaitExit();
      assertThat(code).as(command.output()).isEqualTo(expected);
      return command.output();
    }
  }

  private DaemonCluster start(int nodes, String name) throws IOException {
    return DaemonCluster.start(nodes, Files.createDirectory(directory.resolve(name)), Map.of());
  }

  private static long held(Daemon node) {
    return node.status().getFunctionsList().stream()
        .mapToLong(FunctionStatus::getCrdts)
        .sum();
  }

  private Path written() throws IOException {
    List<String> lines = new ArrayList<>(List.of("{\"format\":\"miso-export\",\"version\":1}"));
    for (int i = 0; i < CRDTS; i++) {
      String hostile = HOSTILE.get(i * HOSTILE.size() / CRDTS);
      lines.add(
          "{\"function\":\"f%s\",\"object\":\"%s\",\"name\":\"%s%s\",\"type\":\"PNCounter\",\"value\":%s}"
              .formatted(i / (CRDTS / 2), hostile, hostile, i, i));
    }
    return Files.write(directory.resolve("written.jsonl"), lines);
  }

  @Test
  @Tag("long") // BackupTest covers an interrupted import in the quick run
  void importThatWasKilledHalfWay_isDoneByTheNextOne_andCountsNothingTwice() throws Exception {
    String file = written().toString();
    String first = directory.resolve("first.jsonl").toString();
    String second = directory.resolve("second.jsonl").toString();
    try (DaemonCluster one = start(1, "one");
        DaemonCluster other = start(1, "other")) {
      assertThat(run(0, one.daemon(0), "import", file))
          .contains("4,000 in the file: 4,000 changed");
      run(0, one.daemon(0), "export", "--output", first);
      try (MisoProcess killed = command(other.daemon(0), "import", first)) {
        MisoProcess.await("something is there", () -> held(other.daemon(0)) > 0);
        killed.kill();
        killed.awaitExit();
      }
      run(0, other.daemon(0), "import", first);
      run(0, other.daemon(0), "export", "--output", second);
      assertThat(Path.of(second)).hasSameBinaryContentAs(Path.of(first));
      assertThat(Files.readAllLines(Path.of(first))).hasSize(CRDTS + 2);
    }
  }

  @Test
  @Tag("long")
  void fileWithOneBadLine_changesNothing() throws Exception {
    Path file = written();
    Files.writeString(file, Files.readString(file) + "{\"function\":\"f\"}\n");
    try (DaemonCluster one = start(1, "one")) {
      assertThat(run(1, one.daemon(0), "import", file.toString()))
          .isEqualTo("miso: " + file + ", line 4002: type is missing\n");
      assertThat(held(one.daemon(0))).isZero();
    }
  }

  @Test
  @Tag("long")
  void doctor_findsThatAPeerIsGone() throws Exception {
    try (DaemonCluster both = start(2, "both")) {
      MisoProcess.await(
          "they know each other", () -> !both.daemon(0).status().getPeersList().isEmpty());
      assertThat(run(0, both.daemon(0), "doctor"))
          .contains("OK       peers      1 of 1 peers are reachable");
      both.daemon(1).process().kill();
      both.daemon(1).process().awaitExit();
      assertThat(run(1, both.daemon(0), "doctor"))
          .contains("FAULT    peers      0 of 1 peers are reachable", "'node-1' at 127.0.0.1:");
      assertThat(run(1, both.daemon(1), "doctor")).contains("FAULT    node       nothing responds");
    }
  }
}
