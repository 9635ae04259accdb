package io.miso.app.daemon;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.ConfigFactory;
import io.miso.app.process.Exit;
import io.miso.app.process.RunDirectory;
import io.miso.app.process.Stopwatch;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.SettingsFiles;
import io.miso.node.storage.Turns;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import io.miso.surroundings.HostName;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up the JVM before a handover: starts a node with scratch data, calls it, and stops it. The
 * code is then loaded and compiled when the real node takes over, while clients wait for it.
 */
final class Rehearsal {
  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);
  private static final String LOOPBACK = "127.0.0.1";
  private static final int COUNTERS = 1000;

  /** A cold JVM on a slow or busy machine can exceed the SDK's default timeouts. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The settings of a private node that no peer can discover. */
  private static final String SETTINGS = """
      miso.grpc { host = "127.0.0.1", port = 0, advertised-host = "" }
      miso.direct { port = 0, socket = "" }
      miso.security.directory = ""
      miso.storage { mode = async, take-over = "false" }
      miso.discovery { methods = [config], seeds = [] }
      """;

  private Rehearsal() {}

  /** Warms up if another node owns the data directory. A failure is only logged. */
  static void beforeTakingOver(NodeSettings.Storage storage, ClassicActorSystemProvider system) {
    if (storage.takeOver().isZero() || isFree(storage)) {
      return;
    }
    Stopwatch watch = Stopwatch.start();
    try {
      perform(system);
      LOG.info(
          "another node is using the data directory; ready to take over after a warm-up of {} ms",
          watch.elapsed().toMillis());
    } catch (RuntimeException e) {
      LOG.warn("the warm-up failed, so the handover will take longer", e);
    }
  }

  static void perform(ClassicActorSystemProvider system) {
    RunDirectory directory = RunDirectory.create("miso-rehearsal");
    Exit.onExit(directory::remove);
    try {
      perform(directory, system);
      perform(directory, system); // restarts on the first run's data
    } finally {
      directory.remove();
    }
  }

  private static boolean isFree(NodeSettings.Storage storage) {
    try {
      return new Turns(storage.directory(), HostName.own()).isFree();
    } catch (IOException e) {
      return true; // the start reports the error
    }
  }

  private static void perform(RunDirectory directory, ClassicActorSystemProvider system) {
    String data = directory.path().resolve("data").toString();
    NodeSettings settings =
        NodeSettings.from(ConfigFactory.parseMap(Map.of("miso.storage.directory", data))
            .withFallback(ConfigFactory.parseString(SETTINGS))
            .withFallback(SettingsFiles.load()));
    try (MisoNode node = MisoNode.start(settings, system);
        Miso miso = Miso.builder()
            .environment(Map.of())
            .host(LOOPBACK)
            .port(node.port())
            .function("rehearsal")
            .connectTimeout(TIMEOUT)
            .callTimeout(TIMEOUT)
            .connect()) {
      StatefulObject object = miso.statefulObject();
      CompletableFuture.allOf(IntStream.range(0, COUNTERS)
              .mapToObj(i -> object.getPNCounter("counter-" + i).addAsync(1).toCompletableFuture())
              .toArray(CompletableFuture[]::new))
          .join();
      object.getPNCounter("counter-0").getValue();
    }
  }
}
