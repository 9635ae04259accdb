package io.miso.app.daemon;

import static java.nio.charset.StandardCharsets.US_ASCII;

import akka.http.javadsl.settings.ServerSettings;
import io.miso.app.console.NodePage;
import io.miso.app.process.Exit;
import io.miso.app.process.Stopwatch;
import io.miso.node.MisoNode;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The training run for the image's class cache. Beyond {@link WarmUp}, it covers a pod's return to its cluster: DNS discovery, health probes, voters, relayed
 * calls, and the catch-up with peers. The launcher cannot afford that at its first start.
 */
public final class ImageTraining {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final String WITHOUT_FAILOVER = "replicated";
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
    call(nodes.get(0), WITHOUT_FAILOVER);
    start(NAMES.get(0));
    call();
    probe(nodes.get(0));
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
      call(node, ScratchCluster.FUNCTION);
      call(node, WITHOUT_FAILOVER);
    }
  }

  private static void call(MisoNode node, String function) throws IOException {
    try (ScratchClient client = new ScratchSdkClient(node, function)) {
      client.round(1);
    }
  }

  /** Binds a second management port, because a daemon only logs the number of its own. */
  private static void probe(MisoNode node) throws IOException {
    Address management = Address.parse(Management.start(
        node.system(),
        ServerSettings.create(node.system().classicSystem()),
        node.host(),
        0,
        new Metrics(true),
        new NodePage(node.settings())));
    get(management, "/alive");
    get(management, "/ready");
    NodeHealth health = NodeHealth.of(node.system().classicSystem());
    health.follow(Optional::empty, () -> Optional.of("the node is training"), () -> false);
    health.setRestarting(true);
    get(management, "/ready");
    get(management, Management.READY_OR_RESTARTING);
  }

  /** Sends the same headers as a kubelet. */
  private static void get(Address server, String path) throws IOException {
    String request = "GET " + path + " HTTP/1.1\r\nHost: " + server
        + "\r\nUser-Agent: kube-probe/1.0\r\nAccept: */*\r\nConnection: close\r\n\r\n";
    try (Socket socket = new Socket(server.host(), server.port())) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    }
  }

  private static boolean knowsCandidate(MisoNode node) {
    return node.operations().status().toCompletableFuture().join().getPrimariesList().stream()
        .anyMatch(primary -> primary.getCandidatesCount() > 0);
  }
}
