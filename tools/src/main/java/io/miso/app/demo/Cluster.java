package io.miso.app.demo;

import io.miso.app.child.ChildProcess;
import io.miso.app.child.NodeVariables;
import io.miso.app.process.RunDirectory;
import io.miso.app.terminal.UserFailure;
import io.miso.surroundings.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The processes of one run: nodes on loopback with the first one as their seed, and one function
 * instance per node, either as a separate process or with the node embedded. {@link #close()} stops
 * all of them.
 */
final class Cluster implements AutoCloseable {
  /**
   * The options of a run.
   *
   * @param embedded whether the functions embed their nodes instead of using daemons
   * @param secure whether nodes have certificates and functions a token
   * @param keep whether everything keeps running afterwards
   */
  record Options(int nodes, boolean embedded, boolean secure, boolean keep) {}

  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final String REDIS = "redis";

  private final RunDirectory directory;
  private final Options options;
  private @Nullable Proofs proofs;
  private final Progress progress;
  private final List<ChildProcess> processes = new ArrayList<>();
  private boolean closed;

  Cluster(RunDirectory directory, Options options, Progress progress) {
    this.directory = directory;
    this.options = options;
    this.progress = progress;
  }

  /**
   * One node and the instance of the function that uses it.
   *
   * @param grpc {@code host:port} of the node
   * @param http {@code host:port} of the function
   */
  record Member(String node, String grpc, String function, String http) {}

  /**
   * Starts the nodes and functions. The first node starts alone, because its address is the others'
   * seed, and the rest start in parallel.
   *
   * @throws UserFailure if a process does not become ready
   */
  List<Member> start(int nodes) {
    if (options.secure()) {
      proofs = Proofs.create(directory.path().resolve("ca"));
    }
    return options.embedded() ? startEmbedded(nodes) : startDaemons(nodes);
  }

  /** Returns the token file for commands, or empty if they need none. */
  Optional<Path> operatorToken() {
    return Optional.ofNullable(proofs).map(Proofs::ofOperator);
  }

  /**
   * Starts one daemon, without a function.
   *
   * @param told the host that the daemon advertises
   * @param withRedis whether the daemon opens a Redis port
   */
  Ports startDaemon(int number, String told, String seed, boolean withRedis) {
    ChildProcess daemon = launchDaemon(
        number, seed, Map.of("MISO_NODE_IP", told, "MISO_REDIS_PORT", withRedis ? "0" : "off"));
    String clients = ready(daemon, withRedis ? REDIS : AllReduce.GRPC);
    String grpc = address(daemon, daemon.awaitReady(START_LIMIT), AllReduce.GRPC);
    return new Ports(Address.parse(grpc).port(), Address.parse(clients).port());
  }

  /** The gRPC port of a daemon, and the port for its clients: the Redis port, if it has one. */
  record Ports(int grpc, int clients) {}

  /**
   * Starts daemons in parallel, without seeds or functions.
   *
   * @param variables the further variables of each daemon, by its name
   * @return their gRPC addresses, by name
   */
  Map<String, Address> startDaemons(Map<String, Map<String, String>> variables) {
    List<ChildProcess> daemons = new ArrayList<>();
    new TreeMap<>(variables)
        .forEach((name, further) -> daemons.add(launchDaemon(name, "", further)));
    Map<String, Address> addresses = new TreeMap<>();
    daemons.forEach(
        daemon -> addresses.put(daemon.name(), Address.parse(ready(daemon, AllReduce.GRPC))));
    return addresses;
  }

  private List<Member> startDaemons(int nodes) {
    List<ChildProcess> daemons = new ArrayList<>();
    daemons.add(launchDaemon(1, "", Map.of()));
    List<String> addresses = new ArrayList<>();
    addresses.add(ready(daemons.get(0), AllReduce.GRPC));
    String seed = address(daemons.get(0), daemons.get(0).awaitReady(START_LIMIT), AllReduce.PEERS);
    for (int i = 2; i <= nodes; i++) {
      daemons.add(launchDaemon(i, seed, Map.of()));
    }
    List<ChildProcess> functions = new ArrayList<>();
    for (int i = 1; i <= nodes; i++) {
      if (i > 1) {
        addresses.add(ready(daemons.get(i - 1), AllReduce.GRPC));
      }
      Map<String, String> variables = functionVariables(i, addresses.get(i - 1));
      if (proofs != null) {
        variables.putAll(proofs.ofFunction());
      }
      functions.add(launch("function-" + i, List.of("demo-function"), variables));
    }
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      ChildProcess function = functions.get(i);
      String http = ready(function, AllReduce.HTTP);
      members.add(new Member(daemons.get(i).name(), addresses.get(i), function.name(), http));
    }
    return members;
  }

  private List<Member> startEmbedded(int nodes) {
    List<ChildProcess> functions = new ArrayList<>();
    functions.add(launchEmbedded(1, ""));
    String seed = ready(functions.get(0), AllReduce.GRPC);
    for (int i = 2; i <= nodes; i++) {
      functions.add(launchEmbedded(i, seed));
    }
    List<Member> members = new ArrayList<>();
    for (ChildProcess function : functions) {
      String grpc = function.equals(functions.get(0)) ? seed : ready(function, AllReduce.GRPC);
      String http = address(function, function.awaitReady(START_LIMIT), AllReduce.HTTP);
      members.add(new Member("node in " + function.name(), grpc, function.name(), http));
    }
    return members;
  }

  private ChildProcess launchDaemon(int number, String seed, Map<String, String> further) {
    return launchDaemon("node-" + number, seed, further);
  }

  private ChildProcess launchDaemon(String name, String seed, Map<String, String> further) {
    Map<String, String> variables = NodeVariables.of(directory, name, seed);
    variables.put("MISO_DATA_DIR", directory.dataOf(name).toString());
    if (proofs != null) {
      variables.putAll(proofs.ofNode(name));
    }
    variables.putAll(further);
    return launch(name, List.of("node"), variables);
  }

  private ChildProcess launchEmbedded(int number, String seed) {
    Map<String, String> variables = NodeVariables.of(directory, "node-" + number, seed);
    variables.putAll(functionVariables(number, "127.0.0.1:0"));
    return launch("function-" + number, List.of("demo-function", "--embedded"), variables);
  }

  private static Map<String, String> functionVariables(int number, String node) {
    int colon = node.lastIndexOf(':');
    Map<String, String> variables = new TreeMap<>();
    variables.put("MISO_FUNCTION_NAME", AllReduce.FUNCTION);
    variables.put("MISO_REPLICA_ID", "function-" + number);
    variables.put("MISO_NODE_NAME", "node-" + number);
    variables.put("MISO_HOST_IP", node.substring(0, colon));
    variables.put("MISO_HOST_PORT", node.substring(colon + 1));
    return variables;
  }

  private synchronized ChildProcess launch(
      String name, List<String> arguments, Map<String, String> variables) {
    if (closed) {
      throw new UserFailure("stopped while starting");
    }
    ChildProcess process = ChildProcess.start(directory, name, Map.of(), arguments, variables);
    processes.add(process);
    return process;
  }

  private String ready(ChildProcess process, String key) {
    String address = address(process, process.awaitReady(START_LIMIT), key);
    progress.line("  " + process.name() + " is ready on " + address);
    return address;
  }

  private static String address(ChildProcess process, Map<String, String> addresses, String key) {
    String address = addresses.get(key);
    if (address == null) {
      throw new UserFailure(process.name() + " did not report its " + key + " address");
    }
    return address;
  }

  /** Returns the processes started so far. */
  synchronized List<ChildProcess> processes() {
    return List.copyOf(processes);
  }

  /** Lets all processes keep running after this one exits. */
  synchronized void keep() {
    processes.forEach(ChildProcess::keep);
    closed = true;
    processes.clear();
  }

  /** Stops all processes and returns when they are gone. */
  @Override
  public synchronized void close() {
    closed = true;
    processes.forEach(ChildProcess::askToStop);
    processes.forEach(ChildProcess::awaitStop);
    processes.clear();
  }
}
