package io.miso.app.conformance;

import io.miso.app.child.ChildProcess;
import io.miso.app.child.NodeVariables;
import io.miso.app.process.RunDirectory;
import io.miso.app.terminal.UserFailure;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The nodes of a run, one for each instance that has its own. A restarted node reuses the port. */
final class Daemons implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final int QUOTED_LINES = 10;

  private static final String AN_HOUR_MS = "3600000";

  private final RunDirectory directory;
  private final Map<Instance, ChildProcess> running = new EnumMap<>(Instance.class);
  private final Map<Instance, Integer> ports = new EnumMap<>(Instance.class);
  private final Map<Instance, Integer> directPorts = new EnumMap<>(Instance.class);
  private int started;

  Daemons(RunDirectory directory) {
    this.directory = directory;
  }

  /** Starts the node if it is not running, and waits until it is ready. */
  void ensure(Instance host) {
    if (running.containsKey(host)) {
      return;
    }
    started++;
    Map<String, String> variables = variables(directory, host, seed(host));
    variables.put("MISO_GRPC_PORT", "" + ports.getOrDefault(host, 0));
    Map<String, String> settings = new HashMap<>(ScenarioSettings.VALUES);
    settings.put("miso.direct.port", "" + directPort(host));
    ChildProcess daemon = ChildProcess.start(
        directory, "node-" + host.label() + "-" + started, settings, List.of("node"), variables);
    running.put(host, daemon);
    ports.put(host, Address.parse(awaitAddress(daemon)).port());
  }

  /** Returns the node's address. A failure quotes the node's output, because the log file is deleted with the run's directory. */
  private static String awaitAddress(ChildProcess daemon) {
    try {
      return daemon.awaitReady(START_LIMIT).getOrDefault("grpc", "");
    } catch (UserFailure failure) {
      String output = String.join("\n", daemon.logTail(QUOTED_LINES));
      throw new UserFailure(failure.getMessage() + "; its output ends with:\n" + output, failure);
    }
  }

  int port(Instance host) {
    return ports.getOrDefault(host, 0);
  }

  /** Returns a port that stays the same when the node restarts. */
  int directPort(Instance host) {
    return directPorts.computeIfAbsent(host, first -> {
      try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        return free.getLocalPort();
      } catch (IOException e) {
        throw new UserFailure("cannot find a free port: " + e.getMessage(), e);
      }
    });
  }

  void kill(Instance host) {
    ChildProcess daemon = running.remove(host);
    if (daemon != null) {
      daemon.kill();
    }
  }

  void stop(Instance host) {
    ChildProcess daemon = running.remove(host);
    if (daemon != null) {
      daemon.askToStop();
      daemon.awaitStop();
    }
  }

  private String seed(Instance host) {
    return ports.entrySet().stream()
        .filter(entry -> entry.getKey() != host)
        .findFirst()
        .map(entry -> "127.0.0.1:" + entry.getValue())
        .orElse("");
  }

  /** Returns the environment of a node, whether it is a daemon or embedded in a driver. */
  static Map<String, String> variables(RunDirectory directory, Instance host, String seed) {
    Map<String, String> variables = NodeVariables.of(directory, host.label(), seed);
    variables.put("MISO_MIDDLEWARE_REPLICATION_DELAY_MS", AN_HOUR_MS);
    if (host == Instance.KEEPER) {
      variables.put("MISO_STORAGE_MODE", "sync");
      variables.put("MISO_DATA_DIR", directory.path().resolve("data").toString());
    } else {
      // A killed node must lose its data, so that scenarios can check what its peers had.
      variables.put("MISO_STORAGE_MODE", "none");
    }
    return variables;
  }

  @Override
  public void close() {
    running.values().forEach(ChildProcess::askToStop);
    running.values().forEach(ChildProcess::awaitStop);
    running.clear();
  }
}
