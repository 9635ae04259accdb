package io.miso.bench.comparison;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.miso.grpc.node.v1.NodeServiceGrpc;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;

/**
 * Launches a daemon with {@code ./miso node}. It has the default settings, including storage, and finds only its seeds. It keeps its ports and its data
 * across restarts. A changed setting applies from the next start.
 */
public final class Daemon implements AutoCloseable {
  public static final String LOOPBACK = "127.0.0.1";
  public static final int REDIS_TIMEOUT_MS = 600_000;

  /** The function of experiments that need only one. */
  public static final String FUNCTION = "bench";

  private static final Pattern READY = Pattern.compile("is ready: gRPC");
  private static final boolean HAS_PROC = Files.exists(Path.of("/proc/self/status"));

  private final Checkout checkout;
  private final Map<String, String> variables = new HashMap<>();
  private final int redisPort = Ports.free();
  private final Path root = Directories.create();
  private int erasures;
  private int port = Ports.free();
  private @Nullable Machine machine;
  private @Nullable MeasuredProcess process;
  private @Nullable ManagedChannel statusChannel;
  private double peakMegabytes;

  public Daemon() throws IOException {
    this(Checkout.workingTree());
  }

  public Daemon(Checkout checkout) throws IOException {
    this.checkout = checkout;
    set("JAVA_HOME", System.getProperty("java.home"));
    set("MISO_JAVA_OPTS", System.getenv().getOrDefault("MISO_JAVA_OPTS", ""));
    set("MISO_GRPC_PORT", Integer.toString(port));
    set("MISO_MANAGEMENT_PORT", Integer.toString(Ports.free()));
    set("MISO_OVERLAY_DISCOVERY_NODE_TYPE", "config");
    set("MISO_SEEDS", "");
    // Releases differ in their default, and a comparison needs the same for each.
    set("MISO_WARM_UP", System.getenv().getOrDefault("MISO_WARM_UP", "30s"));
  }

  /** Returns the storage mode of the experiments that run without storage by default. */
  public static String optionalStorageMode() {
    return System.getenv().getOrDefault("MISO_STORAGE_MODE", "none");
  }

  /** Sets an environment variable. */
  public Daemon set(String variable, String value) {
    variables.put(variable, value);
    return this;
  }

  public Daemon set(Map<String, String> more) {
    variables.putAll(more);
    return this;
  }

  public Daemon named(String name) {
    return set("MISO_NODE_NAME", name);
  }

  public Daemon withSeeds(List<Daemon> seeds) {
    return set("MISO_SEEDS", seeds.stream().map(Daemon::address).collect(Collectors.joining(",")));
  }

  public Daemon withRedisPort() {
    return set("MISO_REDIS_PORT", Integer.toString(redisPort));
  }

  public Daemon withoutWarmUp() {
    return set("MISO_WARM_UP", "off");
  }

  /** Adds options for its JVM. They override those in this process's {@code MISO_JAVA_OPTS}, because reports state them. */
  public Daemon withJavaOptions(String options) {
    variables.merge("MISO_JAVA_OPTS", options, (present, added) -> present + " " + added);
    return this;
  }

  /** Runs it on a machine, where it joins the daemon of the seed machine. */
  public Daemon on(Machine host, Machine seed) {
    machine = host;
    port = Machine.PORT;
    return set(host.node(seed, port));
  }

  /** Starts the daemon, after stopping it if it runs, and blocks until it is ready. */
  public Daemon start() throws IOException {
    stop();
    ProcessBuilder command = machine == null
        ? new ProcessBuilder(checkout.nodeCommand())
        : machine.run(checkout.nodeCommand());
    command.environment().putAll(variables);
    command.environment().put("MISO_DATA_DIR", directory().toString());
    process = MeasuredProcess.start(name(), command, READY).telling(System.err::println);
    return this;
  }

  public void stop() throws IOException {
    end(false);
  }

  public void kill() throws IOException {
    end(true);
  }

  /** Throws if the daemon has already exited by itself. */
  private void end(boolean isCrash) throws IOException {
    if (process == null) {
      return;
    }
    closeStatusChannel();
    try (MeasuredProcess ending = process) {
      requireNoExit();
      if (HAS_PROC && ending.isAlive()) {
        peakMegabytes = peakMegabytes();
      }
      if (isCrash) {
        ending.kill();
      }
    } finally {
      process = null;
    }
  }

  /** Kills the daemon and gives it an empty directory. The old one stays until {@link #close}, because its deletion would load the disk. */
  public void erase() throws IOException {
    kill();
    erasures++;
  }

  public boolean isStarted() {
    return process != null;
  }

  /** Throws if the daemon has exited by itself. */
  public void requireNoExit() {
    if (process != null && process.hasCrashed()) {
      throw new IllegalStateException("node " + name() + " has exited");
    }
  }

  public MeasuredProcess process() {
    requireNoExit();
    return Objects.requireNonNull(process, "the node is stopped");
  }

  /** Returns the peak resident memory of all starts, in MiB. Linux only. */
  public double peakMegabytes() throws IOException {
    return Math.max(peakMegabytes, isStarted() ? process().mostResidentMegabytes() : 0);
  }

  public String name() {
    return variables.getOrDefault("MISO_NODE_NAME", "daemon");
  }

  /** Returns the address at which this process reaches the daemon. */
  public String host() {
    return machine == null ? LOOPBACK : machine.nearAddress();
  }

  public int port() {
    return port;
  }

  /** Returns the host and port at which other daemons reach it. */
  public String address() {
    return (machine == null ? LOOPBACK : machine.address()) + ":" + port;
  }

  public int redisPort() {
    return redisPort;
  }

  public Path directory() {
    return root.resolve("data-" + erasures);
  }

  /** Returns a client's settings. It waits long for its connection, because a new JVM is slow. */
  public MisoBuilder client(String function) {
    return Miso.builder()
        .environment(Map.of())
        .host(host())
        .port(port)
        .function(function)
        .connectTimeout(Duration.ofMinutes(1));
  }

  public Miso connect() {
    return client(FUNCTION).connect();
  }

  public Jedis connectRedis() {
    return RedisClients.connect(host(), redisPort, REDIS_TIMEOUT_MS);
  }

  /** Returns the running daemon's current status. The console's copy can be a second old. */
  public StatusResponse status() {
    return NodeServiceGrpc.newBlockingStub(statusChannel())
        .status(StatusRequest.getDefaultInstance());
  }

  private synchronized ManagedChannel statusChannel() {
    if (statusChannel == null) {
      statusChannel =
          NettyChannelBuilder.forAddress(host(), port).usePlaintext().build();
    }
    return statusChannel;
  }

  /** A channel that outlived its process would back off, and fail the first calls to the next one. */
  private synchronized void closeStatusChannel() {
    if (statusChannel != null) {
      statusChannel.shutdownNow();
      statusChannel = null;
    }
  }

  /** Stops the daemon and deletes its data. */
  @Override
  public void close() {
    try {
      stop();
      Directories.delete(root);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
