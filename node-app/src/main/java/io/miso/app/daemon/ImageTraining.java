package io.miso.app.daemon;

import io.miso.app.process.Exit;
import io.miso.app.process.Stopwatch;
import io.miso.node.MisoNode;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The training run for the image's class cache. Beyond {@link WarmUp}, it covers a pod's return to its cluster: DNS discovery, voters, and relayed calls.
 * The launcher cannot afford that at its first start.
 */
public final class ImageTraining {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Path directory;
  private final List<MisoNode> nodes = new ArrayList<>();

  private ImageTraining(Path directory) {
    this.directory = directory;
  }

  /** Takes an empty directory for the nodes' data, and ends the process. */
  @SuppressWarnings("CatchAndPrintStackTrace") // as for every command
  public static void main(String[] arguments) {
    LogOutput.forCommands();
    Exit.cleanlyOnSignal();
    // Lookups go to this silent socket, so the nodes find none of this network.
    try (DatagramSocket nameServer = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      System.setProperty(
          "akka.io.dns.async-dns.nameservers", "127.0.0.1:" + nameServer.getLocalPort());
      new ImageTraining(Path.of(arguments[0])).run();
    } catch (IOException | RuntimeException e) {
      e.printStackTrace();
      Exit.now(1);
    }
    Exit.now(0);
  }

  private void run() throws IOException {
    NAMES.forEach(this::start);
    call();
    nodes.remove(0).close();
    start(NAMES.get(0));
    call();
    new Rehearsal(nodes.get(0).settings()).train();
  }

  private void start(String name) {
    String seeds = nodes.stream()
        .map(node -> node.host() + ":" + node.port())
        .collect(Collectors.joining(","));
    nodes.add(Daemon.start(
        Map.ofEntries(
            Map.entry("MISO_NODE_NAME", name),
            Map.entry("MISO_DATA_DIR", directory.resolve(name).toString()),
            Map.entry("MISO_TAKE_OVER", "true"),
            Map.entry("MISO_GRPC_HOST", "127.0.0.1"),
            Map.entry("MISO_GRPC_PORT", "0"),
            Map.entry("MISO_MANAGEMENT_PORT", "0"),
            Map.entry("MISO_REDIS_PORT", "0"),
            Map.entry("MISO_OVERLAY_DISCOVERY_NODE_TYPE", "akka-dns,config"),
            Map.entry("MISO_DISCOVERY_SERVICE_NAME", "training.invalid"),
            Map.entry("MISO_DISCOVERY_PORT_NAME", "grpc"),
            Map.entry("MISO_SEEDS", seeds),
            Map.entry("MISO_VOTERS", String.join(",", NAMES)),
            Map.entry("MISO_FAILOVER", ScratchCluster.FUNCTION),
            Map.entry("MISO_LOG_FORMAT", "json"),
            Map.entry("MISO_WARM_UP", "off")),
        null));
  }

  private void call() throws IOException {
    if (!Stopwatch.await(TIMEOUT, () -> nodes.stream().allMatch(ImageTraining::knowsCandidate))) {
      throw new IllegalStateException("the function has no three copies after " + TIMEOUT);
    }
    for (MisoNode node : nodes) {
      try (ScratchClient client = new ScratchSdkClient(node)) {
        client.round(1);
      }
    }
  }

  private static boolean knowsCandidate(MisoNode node) {
    return node.operations().status().toCompletableFuture().join().getPrimariesList().stream()
        .anyMatch(primary -> primary.getCandidatesCount() > 0);
  }
}
