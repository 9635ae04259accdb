package io.miso.bench.startup;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Directories;
import io.miso.bench.comparison.Series;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/**
 * Starts functions with the SDK and bare clients of grpc-java in turns, each in a JVM of its own, with the same daemon behind them: plainly, and
 * with an archive of their classes. Both have the class path of a function.
 */
public final class StartupBenchmark {
  static final String FUNCTION = "bench";
  static final String COUNTER = "starts";

  private static final double MOST_OF_BARE = 1.1;
  private static final double MOST_MEGABYTES = 22;

  private final String classPath;
  private final int port;
  private final Path archives;
  private long starts;

  private StartupBenchmark(String classPath, int port, Path archives) {
    this.classPath = classPath;
    this.port = port;
    this.archives = archives;
  }

  /** Takes the jars that a function has, then options. */
  public static void main(String[] args) {
    Report.of(report -> {
      Arguments arguments =
          new Arguments(Set.of("--rounds"), Arrays.copyOfRange(args, 1, args.length));
      int rounds = report.setting("rounds", arguments.number("--rounds", 1, 21));
      String storage = report.setting("storage mode", Daemon.optionalStorageMode());
      try (Daemon daemon = new Daemon().set("MISO_STORAGE_MODE", storage).start()) {
        new StartupBenchmark(args[0], daemon.port(), Directories.create()).run(report, rounds);
      }
      report.atMost(
          "size of the SDK with its dependencies, MB",
          Series.of(megabytes(args[0])),
          MOST_MEGABYTES);
    });
  }

  private static double megabytes(String classPath) throws IOException {
    long bytes = 0;
    for (String jar : classPath.split(File.pathSeparator, -1)) {
      bytes += Files.size(Path.of(jar));
    }
    return bytes / 1e6;
  }

  private void run(Report report, int rounds) throws Exception {
    String archive = ", with a CDS archive";
    Turns<String, Launch.Start> turns = new Turns<>();
    for (String name : List.of("SDK", "grpc-java")) {
      Launch plain = launch(name.equals("SDK") ? MisoFunction.class : BareFunction.class);
      Launch archived = archived(plain);
      turns.add(name, () -> start(plain)).add(name + archive, () -> start(archived));
    }
    Map<String, ToDoubleFunction<Launch.Start>> columns = new LinkedHashMap<>();
    columns.put("time to the first response, ms", Launch.Start::millis);
    columns.put("CPU time, ms", Launch.Start::cpuMillis);
    turns.run(report, 0, rounds).show(report, "starts", "client", columns);
    for (String kind : List.of("", archive)) {
      report.atMost(
          "startup time: SDK / bare grpc-java" + kind,
          turns.ratio("SDK" + kind, "grpc-java" + kind, Launch.Start::millis),
          MOST_OF_BARE);
    }
  }

  private Launch launch(Class<?> main) {
    String own = main.getProtectionDomain().getCodeSource().getLocation().getPath();
    return new Launch(main, classPath + File.pathSeparator + own, port, List.of());
  }

  private Launch archived(Launch plain) throws IOException, InterruptedException {
    Path archive = archives.resolve(plain.main().getSimpleName() + ".jsa");
    start(plain.with("-XX:ArchiveClassesAtExit=" + archive));
    return plain.with("-XX:SharedArchiveFile=" + archive);
  }

  private Launch.Start start(Launch launch) throws IOException, InterruptedException {
    Launch.Start start = launch.start();
    starts++;
    Report.require("the counter of starts", start.counter(), starts);
    return start;
  }
}
