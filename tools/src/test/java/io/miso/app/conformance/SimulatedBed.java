package io.miso.app.conformance;

import static java.util.Objects.requireNonNull;

import io.miso.app.child.Relay;
import io.miso.app.conformance.driver.Commands;
import io.miso.app.process.Stopwatch;
import io.miso.node.SimulatedGrpcPort;
import io.miso.node.actor.NodeSystem;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import io.miso.sdk.Miso;
import io.miso.sdk.embedded.EmbeddedMiso;
import io.miso.sdk.remote.SimulatedSession;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** A test bed whose nodes run in virtual time. Its drivers use the Java SDK, and do not register their instances explicitly. */
final class SimulatedBed implements TestBed, AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** How clients reach their nodes. */
  enum Mode {
    EMBEDDED,
    SESSION
  }

  private final Mode mode;
  private final SimulatedCluster cluster = SimulatedCluster.empty();
  private final NodeSystem servers = NodeSystem.own();

  /** The index of each host's node in the cluster. */
  private final Map<Instance, Integer> machines = new EnumMap<>(Instance.class);

  private final Set<Instance> runningHosts = new TreeSet<>();
  private final Map<Instance, SimulatedGrpcPort> ports = new EnumMap<>(Instance.class);
  private final Map<Instance, Relay> relays = new EnumMap<>(Instance.class);
  private final Map<Instance, InProcessDriver> drivers = new EnumMap<>(Instance.class);

  SimulatedBed(Mode mode) {
    this.mode = mode;
  }

  void advance(Duration duration) {
    cluster.advanceUntil(duration, () -> false);
  }

  /** Closes a host's clients, stops its node, and starts new ones on an empty machine with another address. */
  void replace(Instance host) {
    List<Instance> instances = instancesOn(host);
    discard(instances);
    stop(host);
    machines.remove(host);
    prepare(instances);
  }

  @Override
  public void prepare(Collection<Instance> instances) {
    for (Instance instance : instances) {
      if (!runningHosts.contains(instance.host())) {
        start(instance.host());
      }
      drivers.computeIfAbsent(instance, absent -> new InProcessDriver(open(instance)));
    }
  }

  private void start(Instance host) {
    Map<String, Object> settings = new HashMap<>(ScenarioSettings.VALUES);
    settings.put("miso.node-name", host.label());
    settings.put("miso.replication.interval", "1 h");
    if (host == Instance.KEEPER) {
      settings.put("miso.storage.mode", "sync");
      settings.put("miso.storage.directory", "simulated");
    }
    settings.put(
        "miso.discovery.seeds",
        runningHosts.stream()
            .map(peer -> cluster.node(machine(peer)).address().toString())
            .toList());
    Integer previous = machines.putIfAbsent(host, cluster.nodes().size());
    SimulatedNode node =
        previous == null ? cluster.startNode(settings) : cluster.restart(previous, settings);
    cluster.await(node.firstRound());
    port(host).attach(node);
    runningHosts.add(host);
  }

  private Miso open(Instance instance) {
    return switch (mode) {
      case EMBEDDED -> EmbeddedMiso.of(cluster.node(machine(instance.host())), instance.function());
      case SESSION ->
        SimulatedSession.connect(
            relay(instance), instance.function(), instance.label(), cluster::millis);
    };
  }

  @Override
  public void requireOpen() {
    // Only the test's thread closes this bed, after its last scenario.
  }

  @Override
  public Driver driver(Instance instance) {
    return requireNonNull(drivers.get(instance));
  }

  @Override
  public Driver.Greeting greeting(Instance instance) {
    return new Driver.Greeting(
        "Java SDK", Set.copyOf(Commands.features(mode == Mode.EMBEDDED)), null);
  }

  @Override
  public Relay relay(Instance instance) {
    return relays.computeIfAbsent(
        instance, absent -> new Relay(node(instance.host()).port()));
  }

  @Override
  public Address node(Instance host) {
    return port(host).address();
  }

  @Override
  public void kill(Instance host) {
    disconnect(host);
    cluster.crash(machine(host));
    discardEmbedded(host);
  }

  @Override
  public void stop(Instance host) {
    disconnect(host);
    discardEmbedded(host);
    cluster.shutDown(machine(host));
  }

  private void disconnect(Instance host) {
    runningHosts.remove(host);
    port(host).detach();
    instancesOn(host).stream().filter(relays::containsKey).map(this::relay).forEach(Relay::cut);
  }

  private void discardEmbedded(Instance host) {
    if (mode == Mode.EMBEDDED) {
      discard(instancesOn(host));
    }
  }

  @Override
  public void discard(Collection<Instance> instances) {
    instances.stream()
        .filter(drivers::containsKey)
        .map(drivers::remove)
        .forEach(InProcessDriver::close);
  }

  /** The limit is in real time, because sessions use real sockets. */
  @Override
  public boolean await(Duration limit, BooleanSupplier condition) {
    return Stopwatch.await(limit, () -> {
      boolean isMet = condition.getAsBoolean();
      if (!isMet) {
        advance(POLL_INTERVAL);
      }
      return isMet;
    });
  }

  private List<Instance> instancesOn(Instance host) {
    return drivers.keySet().stream().filter(instance -> instance.host() == host).toList();
  }

  private int machine(Instance host) {
    return requireNonNull(machines.get(host));
  }

  private SimulatedGrpcPort port(Instance host) {
    return ports.computeIfAbsent(host, absent -> new SimulatedGrpcPort(servers));
  }

  @Override
  public void close() throws IOException {
    discard(List.copyOf(drivers.keySet()));
    for (Relay relay : relays.values()) {
      relay.close();
    }
    ports.values().forEach(SimulatedGrpcPort::detach);
    servers.end().toCompletableFuture().join();
    cluster.close();
  }
}
