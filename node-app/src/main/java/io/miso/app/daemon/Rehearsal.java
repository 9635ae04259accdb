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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node with data of its own, has it answer a function, and stops it. What the JVM loads and compiles by that is ready when the node
 * proper takes over from another one, whose callers wait for it.
 */
final class Rehearsal {
  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);
  private static final String LOOPBACK = "127.0.0.1";
  private static final int COUNTERS = 1000;

  /** Of a node that nobody is told of. */
  private static final String SETTINGS = """
      miso.grpc { host = "127.0.0.1", port = 0, advertised-host = "" }
      miso.direct { port = 0, socket = "" }
      miso.security.directory = ""
      miso.storage { mode = async, take-over = "false" }
      miso.discovery { methods = [config], seeds = [] }
      """;

  private Rehearsal() {}

  /** Does so where another node has the data. Nothing depends on its success. */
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
      perform(directory, system); // with what the first one left
    } finally {
      directory.remove();
    }
  }

  private static boolean isFree(NodeSettings.Storage storage) {
    try {
      return new Turns(storage.directory(), HostName.own()).isFree();
    } catch (IOException e) {
      return true; // the start tells what is wrong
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
