package io.miso.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordingFile;

/** Where the time and the allocations of each JVM of an experiment went, from their flight recordings. */
public final class Profile {
  private static final int LINES = 15;

  /** With fewer a process did too little to tell. */
  private static final int FEWEST_SAMPLES = 100;

  private final Map<String, Long> innermost = new HashMap<>();
  private final Map<String, Long> ours = new HashMap<>();
  private final Map<String, Long> within = new HashMap<>();
  private final Map<String, Long> allocated = new HashMap<>();
  private String program = "";
  private Duration paused = Duration.ZERO;
  private long samples;
  private long bytes;

  private Profile() {}

  /** Takes a folder with recordings. */
  public static void main(String[] args) throws IOException {
    try (Stream<Path> files = Files.list(Path.of(args[0]))) {
      for (Path file :
          files.filter(each -> each.toString().endsWith(".jfr")).sorted().toList()) {
        Profile profile = new Profile();
        try (RecordingFile recording = new RecordingFile(file)) {
          while (recording.hasMoreEvents()) {
            profile.count(recording.readEvent());
          }
        } catch (IOException e) {
          System.err.println(file + " is incomplete: " + e.getMessage());
        }
        profile.print(file);
      }
    }
  }

  private void count(RecordedEvent event) {
    switch (event.getEventType().getName()) {
      case "jdk.JVMInformation" -> program = event.getString("javaArguments");
      case "jdk.GCPhasePause" -> paused = paused.plus(event.getDuration());
      case "jdk.ObjectAllocationSample" -> {
        bytes += event.getLong("weight");
        allocated.merge(firstOfOurs(event), event.getLong("weight"), Long::sum);
      }
      case "jdk.ExecutionSample" -> {
        samples++;
        innermost.merge(methods(event).findFirst().orElse("unknown"), 1L, Long::sum);
        ours.merge(firstOfOurs(event), 1L, Long::sum);
        methods(event)
            .filter(Profile::isOurs)
            .distinct()
            .forEach(method -> within.merge(method, 1L, Long::sum));
      }
      default -> {}
    }
  }

  private static String firstOfOurs(RecordedEvent event) {
    return methods(event).filter(Profile::isOurs).findFirst().orElse("outside MISO");
  }

  private static boolean isOurs(String method) {
    return method.startsWith("io.miso.");
  }

  private static Stream<String> methods(RecordedEvent event) {
    return event.getStackTrace() == null
        ? Stream.empty()
        : event.getStackTrace().getFrames().stream()
            .map(RecordedFrame::getMethod)
            .filter(method -> !method.isHidden())
            .map(Profile::name);
  }

  private static String name(RecordedMethod method) {
    return method.getType().getName() + "." + method.getName();
  }

  private void print(Path file) {
    if (samples >= FEWEST_SAMPLES) {
      System.out.printf(
          "%n%s (%s)%n%d samples, %d MB allocated, %d ms of GC pauses%n",
          program, file, samples, bytes / 1_000_000, paused.toMillis());
      print("CPU time by top frame", innermost, samples, LINES);
      print("CPU time by innermost MISO method", ours, samples, LINES);
      print("CPU time by MISO method, including callees", within, samples, 2 * LINES);
      print("allocations by innermost MISO method", allocated, bytes, LINES);
    }
  }

  private static void print(String what, Map<String, Long> costs, long all, int lines) {
    System.out.println("  " + what);
    costs.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(lines)
        .forEach(cost -> System.out.printf(
            Locale.ROOT, "    %5.1f %%  %s%n", 100.0 * cost.getValue() / all, cost.getKey()));
  }
}
