package io.miso.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shortens the JIT warm-up of a node in an application's JVM (docs/adr/0056-inlining-limits.md).
 *
 * <p>By default, HotSpot inlines a whole operation into each of the layers above it, and so compiles it many times. A compiler directive (JEP 165) makes it compile
 * each step once. The directive matches only MISO's methods, and changes no result.
 */
final class InliningLimits {
  /** A node that stops before this time has no use for the directive, and a start should not compete with loading JMX. */
  static final Duration DELAY = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(InliningLimits.class);

  /** A daemon's launcher limits inlining by options, and an application can do the same. */
  private static final Pattern OWN_TUNING = Pattern.compile(
      "-XX:(FreqInlineSize|InlineSmallCode|CompilerDirectivesFile|TieredStopAtLevel)=.*");

  private static final AtomicBoolean WAS_TRIED = new AtomicBoolean();

  /** The names of a class and a method. Each may have a wildcard. */
  record Limit(String type, String method) {}

  private InliningLimits() {}

  /** Adds the directive, once per class loader. Blocks. */
  static void apply() {
    if (WAS_TRIED.getAndSet(true)) {
      return;
    }
    try {
      if (ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
          .noneMatch(OWN_TUNING.asMatchPredicate())) {
        LOG.debug("limiting the inlining in MISO's code: {}", addDirective());
      }
    } catch (IOException | JMException | RuntimeException e) {
      LOG.info(
          "cannot add a compiler directive, so the node takes longer to reach its full speed: {}",
          e.toString());
    }
  }

  /** Returns the JVM's response. HotSpot reads directives only from files. */
  static String addDirective() throws IOException, JMException {
    Path file = Files.createTempFile("miso-directive", ".json");
    try {
      Files.writeString(file, directive());
      return ManagementFactory.getPlatformMBeanServer()
          .invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"),
              "compilerDirectivesAdd",
              new Object[] {new String[] {"\"" + file + "\""}},
              new String[] {String[].class.getName()})
          .toString()
          .strip();
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private static String directive() throws IOException {
    String methods = limits().stream()
        .map(limit -> "\"-" + limit.type().replace('.', '/') + "." + limit.method() + "\"")
        .collect(joining(", "));
    return """
        [{"match": ["io/miso/crdt/*.*", "io/miso/grpc/*.*", "io/miso/node/*.*", "io/miso/sdk/*.*"],
          "c2": {"inline": [%s]}}]
        """.formatted(methods);
  }

  static List<Limit> limits() throws IOException {
    try (InputStream in = InliningLimits.class.getResourceAsStream("not-inlined.txt")) {
      return new String(requireNonNull(in, "not-inlined.txt is missing").readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.split(" ", -1))
          .flatMap(words -> Arrays.stream(words).skip(1).map(method -> new Limit(words[0], method)))
          .toList();
    }
  }
}
