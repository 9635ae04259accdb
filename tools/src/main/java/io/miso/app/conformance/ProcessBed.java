package io.miso.app.conformance;

import io.miso.app.child.Relay;
import io.miso.app.conformance.Driver.Greeting;
import io.miso.app.process.RunDirectory;
import io.miso.app.process.Stopwatch;
import io.miso.app.terminal.UserFailure;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A test bed whose nodes and drivers are processes. They start on demand and are reused
 * across scenarios.
 */
final class ProcessBed implements TestBed, AutoCloseable {
  /**
   * Set to an address where nothing listens, because an SDK must not use a proxy for its local
   * node.
   */
  private static final List<String> PROXIES =
      List.of("http_proxy", "https_proxy", "all_proxy", "grpc_proxy", "HTTP_PROXY", "HTTPS_PROXY");

  private static final String NO_PROXY = "http://127.0.0.1:1";

  private final RunDirectory directory;
  private final List<String> command;
  private final boolean embedded;
  private final boolean onlyGrpc;
  private final Consumer<String> transcript;
  private final Daemons daemons;
  private final Map<Instance, Relay> relays = new EnumMap<>(Instance.class);
  private final Map<Instance, DriverProcess> drivers = new EnumMap<>(Instance.class);
  private final Map<Instance, Greeting> greetings = new EnumMap<>(Instance.class);

  /**
   * The addresses of embedded nodes. A restarted node reuses its port, or peers would keep dialling
   * the old one.
   */
  private final Map<Instance, String> addresses = new EnumMap<>(Instance.class);

  private int started;
  private boolean closed;

  /**
   * Creates the test bed without starting anything.
   *
   * @param command starts a driver
   * @param embedded whether the drivers embed their nodes
   * @param transcript receives every line between runner and drivers
   */
  ProcessBed(
      RunDirectory directory,
      List<String> command,
      boolean embedded,
      boolean onlyGrpc,
      Consumer<String> transcript) {
    this.onlyGrpc = onlyGrpc;
    this.directory = directory;
    this.command = command;
    this.embedded = embedded;
    this.transcript = transcript;
    this.daemons = new Daemons(directory);
  }

  @Override
  public synchronized void prepare(Collection<Instance> instances) {
    requireOpen();
    List<Instance> starting = new ArrayList<>();
    for (Instance instance : instances) {
      if (!embedded) {
        daemons.ensure(instance.host());
      }
      if (!drivers.containsKey(instance)) {
        start(instance);
        starting.add(instance);
        if (embedded) {
          greet(instance); // its address is the seed of the next one
        }
      }
    }
    starting.forEach(this::greet);
  }

  @Override
  public synchronized void requireOpen() {
    if (closed) {
      throw new UserFailure("stopped");
    }
  }

  @Override
  public DriverProcess driver(Instance instance) {
    return present(drivers, instance);
  }

  @Override
  public Greeting greeting(Instance instance) {
    return present(greetings, instance);
  }

  @Override
  public Relay relay(Instance instance) {
    return present(relays, instance);
  }

  @Override
  public Address node(Instance host) {
    return embedded
        ? Address.parse(present(addresses, host))
        : new Address("127.0.0.1", daemons.port(host));
  }

  @Override
  public void kill(Instance host) {
    if (embedded) {
      driver(host).kill();
      discard(List.of(host));
    } else {
      daemons.kill(host);
    }
  }

  @Override
  public void stop(Instance host) {
    if (embedded) {
      discard(List.of(host));
    } else {
      daemons.stop(host);
    }
  }

  @Override
  public synchronized void discard(Collection<Instance> instances) {
    for (Instance instance : instances) {
      DriverProcess driver = drivers.remove(instance);
      greetings.remove(instance);
      if (driver != null) {
        driver.close();
      }
    }
  }

  @Override
  public boolean await(Duration limit, BooleanSupplier condition) {
    return Stopwatch.await(limit, condition);
  }

  private void start(Instance instance) {
    Map<String, String> variables = new TreeMap<>();
    if (embedded) {
      variables.putAll(Daemons.variables(directory, instance, seed(instance)));
      String before = addresses.getOrDefault(instance, ":0");
      variables.put("MISO_GRPC_PORT", before.substring(before.lastIndexOf(':') + 1));
    } else {
      Relay relay = relays.computeIfAbsent(instance, this::newRelay);
      variables.put("MISO_HOST_IP", relay.host());
      variables.put("MISO_HOST_PORT", "" + relay.port());
      variables.put("MISO_NODE_NAME", instance.host().label());
    }
    variables.put("MISO_FUNCTION_NAME", instance.function());
    PROXIES.forEach(name -> variables.put(name, NO_PROXY));
    variables.put("MISO_REPLICA_ID", instance.label());
    started++;
    String log = "driver-" + instance.label() + "-" + started + ".log";
    drivers.put(
        instance,
        DriverProcess.start(
            instance.label(), command, variables, directory.path().resolve(log), transcript));
  }

  /** A node offers a direct connection only to a client that dialled its own port number, so that relay needs its own address. */
  private Relay newRelay(Instance instance) {
    int port = daemons.port(instance.host());
    InetAddress own = onlyGrpc ? null : loopbackAddress(2 + relays.size());
    if (own == null) {
      return new Relay(port);
    }
    Relay relay = new Relay(own, port, port);
    relay.forwardDirectPort(daemons.directPort(instance.host()));
    return relay;
  }

  /** Returns null if the machine lacks the address, as macOS does. */
  private static @Nullable InetAddress loopbackAddress(int number) {
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getByName("127.0.0." + number))) {
      return probe.getInetAddress();
    } catch (IOException unavailable) {
      return null;
    }
  }

  /** Returns how many direct connections the drivers have opened. */
  synchronized int directConnections() {
    return relays.values().stream().mapToInt(Relay::directConnections).sum();
  }

  private void greet(Instance instance) {
    if (greetings.containsKey(instance)) {
      return;
    }
    Greeting greeting = present(drivers, instance).greeting();
    greetings.put(instance, greeting);
    if (embedded && greeting.node() == null) {
      throw new UserFailure(
          "with --embedded, a driver's first line must give the address of its 'node'");
    }
    if (greeting.node() != null) {
      addresses.put(instance, greeting.node());
    }
  }

  private String seed(Instance instance) {
    return addresses.entrySet().stream()
        .filter(entry -> entry.getKey() != instance)
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("");
  }

  private synchronized <T> T present(Map<Instance, T> all, Instance instance) {
    requireOpen();
    T found = all.get(instance);
    if (found == null) {
      throw new IllegalStateException(instance.label() + " is not prepared");
    }
    return found;
  }

  @Override
  public synchronized void close() {
    closed = true;
    discard(List.copyOf(drivers.keySet()));
    daemons.close();
    for (Relay relay : relays.values()) {
      try {
        relay.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    relays.clear();
  }
}
