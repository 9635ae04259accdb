package io.miso.app.demo;

import io.miso.app.child.ChildProcess;
import io.miso.app.child.Relay;
import io.miso.app.terminal.UserFailure;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A cloud and its child sites on this machine, each with one daemon. Each uplink passes through a
 * relay in this process, which can cut it. A site shares the objects whose ids start with its name
 * and a slash, and those of the {@link Branch#SHARED_PREFIX}.
 */
public final class LocalSites implements AutoCloseable {
  public static final String CLOUD = "cloud";

  private final Cluster cluster;
  private final Map<String, Address> nodes = new TreeMap<>();
  private final Map<String, Relay> uplinks = new TreeMap<>();

  LocalSites(Cluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Starts the sites, runs the work, and stops them. They also stop if this process ends.
   *
   * @param function the function whose data the child sites hold
   * @throws UserFailure if a node does not start
   */
  public static void run(String function, List<String> children, Consumer<LocalSites> work) {
    Cluster.Options options = new Cluster.Options(children.size() + 1, false, false, false);
    new Demo(options, new Progress(System.out, false)).run(cluster -> {
      try (LocalSites sites = new LocalSites(cluster)) {
        sites.start(Map.of(), function, children);
        work.accept(sites);
      }
      return List.of();
    });
  }

  void start(Map<String, String> cloudVariables, String function, List<String> children) {
    Map<String, String> cloud = new TreeMap<>(cloudVariables);
    cloud.put("MISO_SITE", CLOUD);
    nodes.putAll(cluster.startDaemons(Map.of(CLOUD, cloud)));

    Map<String, Map<String, String>> variables = new TreeMap<>();
    for (String child : children) {
      Relay uplink = new Relay(node(CLOUD).port());
      uplinks.put(child, uplink);
      variables.put(child, childVariables(child, function, uplink));
    }
    nodes.putAll(cluster.startDaemons(variables));
  }

  private static Map<String, String> childVariables(String name, String function, Relay uplink) {
    return Map.of(
        "MISO_SITE",
        name,
        "MISO_UPLINKS",
        new Address(uplink.host(), uplink.port()).toString(),
        "MISO_SITE_PREFIXES",
        Branch.SHARED_PREFIX + "," + name + "/",
        "MISO_SITE_FUNCTIONS",
        function);
  }

  /**
   * Checks the daemons.
   *
   * @throws UserFailure if one has exited
   */
  public void requireRunning() {
    for (ChildProcess daemon : cluster.processes()) {
      if (!daemon.isAlive()) {
        throw new UserFailure("the node of " + daemon.name() + " " + daemon.state());
      }
    }
  }

  /** Returns the gRPC address of a site's node. */
  public Address node(String site) {
    return find(nodes, site);
  }

  /** Returns the relay between a child site and the cloud. */
  public Relay uplink(String child) {
    return find(uplinks, child);
  }

  private static <V> V find(Map<String, V> bySite, String site) {
    V found = bySite.get(site);
    if (found == null) {
      throw new IllegalArgumentException(site + " is not one of " + bySite.keySet());
    }
    return found;
  }

  /** Closes the uplinks. The cluster stops the daemons. */
  @Override
  public void close() {
    try {
      for (Relay uplink : uplinks.values()) {
        uplink.close();
      }
    } catch (IOException e) {
      throw new UserFailure("cannot close the relay of an uplink: " + e.getMessage(), e);
    }
  }
}
