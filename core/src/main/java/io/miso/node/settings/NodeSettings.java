package io.miso.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.node.operation.RestoreMode;
import io.miso.node.site.Prefixes;
import io.miso.node.site.UplinkTerms;
import io.miso.surroundings.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/**
 * The immutable, validated settings of one node. {@code reference.conf} documents each setting and its default.
 *
 * @param nodeName label of the node, never empty
 * @param advertisedHost address advertised to peers; empty to derive it from the listening address
 * @param exportDirectory the directory for the values that the node sets aside
 */
@SuppressWarnings("InlineMeSuggester") // callers should move to from(), not to a longer constructor
public record NodeSettings(
    String nodeName,
    String clusterName,
    String grpcHost,
    int grpcPort,
    String advertisedHost,
    int managementPort,
    Path exportDirectory,
    Storage storage,
    Limits limits,
    Replication replication,
    Restore restore,
    Functions functions,
    Sessions sessions,
    Duration defaultSyncTimeout,
    Discovery discovery,
    Peers peers,
    LogFormat logFormat,
    String logLevel,
    Connections connections,
    Console console,
    Security security,
    Engine engine,
    Direct direct,
    Redis redis,
    Site site,
    Failover failover,
    Triggers triggers) {
  /**
   * With the default {@link Triggers}.
   *
   * @deprecated use {@link #from(Config)}, which does not change when a release adds settings
   */
  @Deprecated
  public NodeSettings(
      String nodeName,
      String clusterName,
      String grpcHost,
      int grpcPort,
      String advertisedHost,
      int managementPort,
      Path exportDirectory,
      Storage storage,
      Limits limits,
      Replication replication,
      Restore restore,
      Functions functions,
      Sessions sessions,
      Duration defaultSyncTimeout,
      Discovery discovery,
      Peers peers,
      LogFormat logFormat,
      String logLevel,
      Connections connections,
      Console console,
      Security security,
      Engine engine,
      Direct direct,
      Redis redis,
      Site site,
      Failover failover) {
    this(
        nodeName,
        clusterName,
        grpcHost,
        grpcPort,
        advertisedHost,
        managementPort,
        exportDirectory,
        storage,
        limits,
        replication,
        restore,
        functions,
        sessions,
        defaultSyncTimeout,
        discovery,
        peers,
        logFormat,
        logLevel,
        connections,
        console,
        security,
        engine,
        direct,
        redis,
        site,
        failover,
        Triggers.defaults());
  }

  /**
   * With the default {@link Failover}.
   *
   * @deprecated use {@link #from(Config)}, which does not change when a release adds settings
   */
  @Deprecated
  public NodeSettings(
      String nodeName,
      String clusterName,
      String grpcHost,
      int grpcPort,
      String advertisedHost,
      int managementPort,
      Path exportDirectory,
      Storage storage,
      Limits limits,
      Replication replication,
      Restore restore,
      Functions functions,
      Sessions sessions,
      Duration defaultSyncTimeout,
      Discovery discovery,
      Peers peers,
      LogFormat logFormat,
      String logLevel,
      Connections connections,
      Console console,
      Security security,
      Engine engine,
      Direct direct,
      Redis redis,
      Site site) {
    this(
        nodeName,
        clusterName,
        grpcHost,
        grpcPort,
        advertisedHost,
        managementPort,
        exportDirectory,
        storage,
        limits,
        replication,
        restore,
        functions,
        sessions,
        defaultSyncTimeout,
        discovery,
        peers,
        logFormat,
        logLevel,
        connections,
        console,
        security,
        engine,
        direct,
        redis,
        site,
        Failover.defaults());
  }

  /**
   * With the default {@link Site}.
   *
   * @deprecated use {@link #from(Config)}, which does not change when a release adds settings
   */
  @Deprecated
  public NodeSettings(
      String nodeName,
      String clusterName,
      String grpcHost,
      int grpcPort,
      String advertisedHost,
      int managementPort,
      Path exportDirectory,
      Storage storage,
      Limits limits,
      Replication replication,
      Restore restore,
      Functions functions,
      Sessions sessions,
      Duration defaultSyncTimeout,
      Discovery discovery,
      Peers peers,
      LogFormat logFormat,
      String logLevel,
      Connections connections,
      Console console,
      Security security,
      Engine engine,
      Direct direct,
      Redis redis) {
    this(
        nodeName,
        clusterName,
        grpcHost,
        grpcPort,
        advertisedHost,
        managementPort,
        exportDirectory,
        storage,
        limits,
        replication,
        restore,
        functions,
        sessions,
        defaultSyncTimeout,
        discovery,
        peers,
        logFormat,
        logLevel,
        connections,
        console,
        security,
        engine,
        direct,
        redis,
        Site.defaults());
  }

  /**
   * With the default {@link Redis}.
   *
   * @deprecated use {@link #from(Config)}, which does not change when a release adds settings
   */
  @Deprecated
  public NodeSettings(
      String nodeName,
      String clusterName,
      String grpcHost,
      int grpcPort,
      String advertisedHost,
      int managementPort,
      Path exportDirectory,
      Storage storage,
      Limits limits,
      Replication replication,
      Restore restore,
      Functions functions,
      Sessions sessions,
      Duration defaultSyncTimeout,
      Discovery discovery,
      Peers peers,
      LogFormat logFormat,
      String logLevel,
      Connections connections,
      Console console,
      Security security,
      Engine engine,
      Direct direct) {
    this(
        nodeName,
        clusterName,
        grpcHost,
        grpcPort,
        advertisedHost,
        managementPort,
        exportDirectory,
        storage,
        limits,
        replication,
        restore,
        functions,
        sessions,
        defaultSyncTimeout,
        discovery,
        peers,
        logFormat,
        logLevel,
        connections,
        console,
        security,
        engine,
        direct,
        Redis.defaults());
  }

  /**
   * With the default {@link Engine} and {@link Direct}.
   *
   * @deprecated use {@link #from(Config)}, which does not change when a release adds settings
   */
  @Deprecated
  public NodeSettings(
      String nodeName,
      String clusterName,
      String grpcHost,
      int grpcPort,
      String advertisedHost,
      int managementPort,
      Path exportDirectory,
      Storage storage,
      Limits limits,
      Replication replication,
      Restore restore,
      Functions functions,
      Sessions sessions,
      Duration defaultSyncTimeout,
      Discovery discovery,
      Peers peers,
      LogFormat logFormat,
      String logLevel,
      Connections connections,
      Console console,
      Security security) {
    this(
        nodeName,
        clusterName,
        grpcHost,
        grpcPort,
        advertisedHost,
        managementPort,
        exportDirectory,
        storage,
        limits,
        replication,
        restore,
        functions,
        sessions,
        defaultSyncTimeout,
        discovery,
        peers,
        logFormat,
        logLevel,
        connections,
        console,
        security,
        Engine.defaults(),
        Direct.defaults());
  }

  /**
   * With the default {@link Security}.
   *
   * @deprecated use {@link #from(Config)}, which does not change when a release adds settings
   */
  @Deprecated
  public NodeSettings(
      String nodeName,
      String clusterName,
      String grpcHost,
      int grpcPort,
      String advertisedHost,
      int managementPort,
      Path exportDirectory,
      Storage storage,
      Limits limits,
      Replication replication,
      Restore restore,
      Functions functions,
      Sessions sessions,
      Duration defaultSyncTimeout,
      Discovery discovery,
      Peers peers,
      LogFormat logFormat,
      String logLevel,
      Connections connections,
      Console console) {
    this(
        nodeName,
        clusterName,
        grpcHost,
        grpcPort,
        advertisedHost,
        managementPort,
        exportDirectory,
        storage,
        limits,
        replication,
        restore,
        functions,
        sessions,
        defaultSyncTimeout,
        discovery,
        peers,
        logFormat,
        logLevel,
        connections,
        console,
        Security.defaults());
  }

  /**
   * With the default {@link Console}.
   *
   * @deprecated use {@link #from(Config)}, which does not change when a release adds settings
   */
  @Deprecated
  public NodeSettings(
      String nodeName,
      String clusterName,
      String grpcHost,
      int grpcPort,
      String advertisedHost,
      int managementPort,
      Path exportDirectory,
      Storage storage,
      Limits limits,
      Replication replication,
      Restore restore,
      Functions functions,
      Sessions sessions,
      Duration defaultSyncTimeout,
      Discovery discovery,
      Peers peers,
      LogFormat logFormat,
      String logLevel,
      Connections connections) {
    this(
        nodeName,
        clusterName,
        grpcHost,
        grpcPort,
        advertisedHost,
        managementPort,
        exportDirectory,
        storage,
        limits,
        replication,
        restore,
        functions,
        sessions,
        defaultSyncTimeout,
        discovery,
        peers,
        logFormat,
        logLevel,
        connections,
        new Console(Console.Access.MACHINE, List.of()));
  }

  /**
   * With the default {@link Connections}.
   *
   * @deprecated use {@link #from(Config)}, which does not change when a release adds settings
   */
  @Deprecated
  public NodeSettings(
      String nodeName,
      String clusterName,
      String grpcHost,
      int grpcPort,
      String advertisedHost,
      int managementPort,
      Path exportDirectory,
      Storage storage,
      Limits limits,
      Replication replication,
      Restore restore,
      Functions functions,
      Sessions sessions,
      Duration defaultSyncTimeout,
      Discovery discovery,
      Peers peers,
      LogFormat logFormat,
      String logLevel) {
    this(
        nodeName,
        clusterName,
        grpcHost,
        grpcPort,
        advertisedHost,
        managementPort,
        exportDirectory,
        storage,
        limits,
        replication,
        restore,
        functions,
        sessions,
        defaultSyncTimeout,
        discovery,
        peers,
        logFormat,
        logLevel,
        Connections.defaults());
  }

  /** Maximum length of a node name, in characters. Peers reject a longer name. */
  public static final int LONGEST_NODE_NAME = 256;

  public enum LogFormat {
    TEXT,
    JSON
  }

  /**
   * Persistence.
   *
   * @param directory an absolute path, or the empty path in {@link Mode#NONE}
   * @param interval in {@link Mode#ASYNC}, the maximum time until an acknowledged write is on disk
   * @param takeOver how long to wait for a running node to hand over the directory; zero to fail immediately
   * @param memoryBytes the limit for the store's caches and write buffers, which are outside the heap
   * @param quotas the disk space in bytes from which a function stops growing, by function
   */
  public record Storage(
      Mode mode,
      Path directory,
      Duration interval,
      Duration takeOver,
      long memoryBytes,
      Map<String, Long> quotas) {

    /** Without quotas. */
    public Storage(
        Mode mode, Path directory, Duration interval, Duration takeOver, long memoryBytes) {
      this(mode, directory, interval, takeOver, memoryBytes, Map.of());
    }

    /** With the memory limit of {@code reference.conf}. */
    public Storage(Mode mode, Path directory, Duration interval, Duration takeOver) {
      this(
          mode,
          directory,
          interval,
          takeOver,
          ConfigFactory.defaultReference().getBytes("miso.storage.memory"));
    }

    /** Without handover: the start fails if the directory is in use. */
    public Storage(Mode mode, Path directory, Duration interval) {
      this(mode, directory, interval, Duration.ZERO);
    }

    /** When writes reach the disk. */
    public enum Mode {
      /** Never. The data is in memory only, and the node gets a new id at each start. */
      NONE,

      /** Within the interval after they are acknowledged, and always before they are sent to a peer. */
      ASYNC,

      /** Before they are acknowledged, read or reported to a watch. */
      SYNC
    }
  }

  /**
   * How the node applies operations.
   *
   * @param eventLoops number of threads that apply operations; each object belongs to one of them
   * @param activateAfter number of operations within about a second after which an object or a CRDT
   *     gets its own actor
   * @param warmUp longest warm-up of a daemon; zero for none
   * @param warmsUpAtEveryStart false if a daemon warms up only before a handover
   * @param activatesOnWrite true if a function's first write starts these actors too
   */
  public record Engine(
      int eventLoops,
      int activateAfter,
      Duration warmUp,
      boolean warmsUpAtEveryStart,
      boolean activatesOnWrite) {

    /** With a warm-up at every start. */
    public Engine(int eventLoops, int activateAfter, Duration warmUp) {
      this(eventLoops, activateAfter, warmUp, true, false);
    }

    /** With the default warm-up. */
    public Engine(int eventLoops, int activateAfter) {
      this(eventLoops, activateAfter, defaults().warmUp(), false, false);
    }

    /** Returns the defaults of {@code reference.conf}. */
    public static Engine defaults() {
      return new EngineReader(ConfigFactory.defaultReference().getConfig("miso")).read();
    }
  }

  /**
   * A way to find peers.
   *
   * @param name the name of an Akka Discovery method, or {@code mdns}
   */
  public record DiscoveryMethod(String name) {
    public static final DiscoveryMethod MDNS = new DiscoveryMethod("mdns");

    /** The seeds. */
    public static final DiscoveryMethod CONFIG = new DiscoveryMethod("config");
  }

  /**
   * The service that Akka Discovery methods look up.
   *
   * @param portName empty to look up only addresses
   * @param port for discovered addresses without a port; 0 means this node's port
   */
  public record Service(
      String name, String portName, String protocol, int port, Duration timeout) {}

  /**
   * Limits on the resources that clients can use. Sizes are in bytes.
   *
   * @param clockSkew the tolerated clock difference between nodes
   * @param heapPercent maximum live data after garbage collection, as a percentage of the heap
   * @param memoryBytes heap usage above which idle CRDTs are evicted immediately; 0 for automatic
   */
  public record Limits(
      int nameBytes,
      long valueBytes,
      long requestBytes,
      long requestBytesInFlight,
      Duration requestTime,
      int elementsPerCrdt,
      int fieldsPerMap,
      int mapDepth,
      long keyBytes,
      int crdtsPerObject,
      int objectsPerFunction,
      int functions,
      int instancesPerFunction,
      int stashedOperations,
      int syncs,
      Duration clockSkew,
      int heapPercent,
      long memoryBytes) {

    private static final int USUAL_HEAP_PERCENT = 80;

    /** With the default heap limit and eviction threshold. */
    public Limits(
        int nameBytes,
        long valueBytes,
        long requestBytes,
        long requestBytesInFlight,
        Duration requestTime,
        int elementsPerCrdt,
        int fieldsPerMap,
        int mapDepth,
        long keyBytes,
        int crdtsPerObject,
        int objectsPerFunction,
        int functions,
        int instancesPerFunction,
        int stashedOperations,
        int syncs,
        Duration clockSkew) {
      this(
          nameBytes,
          valueBytes,
          requestBytes,
          requestBytesInFlight,
          requestTime,
          elementsPerCrdt,
          fieldsPerMap,
          mapDepth,
          keyBytes,
          crdtsPerObject,
          objectsPerFunction,
          functions,
          instancesPerFunction,
          stashedOperations,
          syncs,
          clockSkew,
          USUAL_HEAP_PERCENT,
          0);
    }
  }

  /**
   * How writes are sent to peers.
   *
   * @param intervals replication intervals of individual functions
   * @param batchesPerSecond rate limit for all peers together
   * @param resendAfter time after which an unacknowledged batch is resent
   * @param repairInterval the delay before a third node's change is forwarded; audits are 360 times as far apart
   * @param collectAfter minimum time for which a tombstone is kept
   * @param isIntervalDefault true if the configuration does not set the interval; databases then have a shorter one
   */
  public record Replication(
      Duration interval,
      Map<String, Duration> intervals,
      int window,
      long batchBytes,
      long pendingBytes,
      long maxFrameBytes,
      int batchesPerSecond,
      Duration resendAfter,
      Duration repairInterval,
      Duration collectAfter,
      boolean isIntervalDefault) {

    /** A longer interval is rejected as a likely mistake. */
    public static final Duration LONGEST_INTERVAL = Duration.ofHours(1);

    /** Peers reject a node with a lower frame size limit. */
    public static final long LEAST_FRAME_BYTES = 64 * 1024;

    /** Creates settings whose interval also applies to databases. */
    public Replication(
        Duration interval,
        Map<String, Duration> intervals,
        int window,
        long batchBytes,
        long pendingBytes,
        long maxFrameBytes,
        int batchesPerSecond,
        Duration resendAfter,
        Duration repairInterval,
        Duration collectAfter) {
      this(
          interval,
          intervals,
          window,
          batchBytes,
          pendingBytes,
          maxFrameBytes,
          batchesPerSecond,
          resendAfter,
          repairInterval,
          collectAfter,
          false);
    }

    /**
     * Returns the settings for an uplink. Its batches are small, because the link may be slow, so more of them are in flight. Its queue is short, because a
     * parent has many.
     */
    public Replication on(UplinkTerms terms) {
      Duration repairs = repairInterval.multipliedBy(3);
      Duration ofTerms = terms.interval().multipliedBy(10);
      return new Replication(
          interval,
          intervals,
          2 * window,
          Math.min(batchBytes, terms.batchBytes()),
          Math.max(1, pendingBytes / 4),
          maxFrameBytes,
          batchesPerSecond,
          resendAfter.multipliedBy(4),
          repairs.compareTo(ofTerms) > 0 ? repairs : ofTerms,
          collectAfter,
          isIntervalDefault);
    }
  }

  /**
   * The initial fetch.
   *
   * @param near a peer with a shorter round trip is near
   */
  public record Restore(
      Duration timeout, Duration firstRoundTimeout, RestoreMode mode, Duration near) {

    /** With the default mode. */
    public Restore(Duration timeout, Duration firstRoundTimeout) {
      this(timeout, firstRoundTimeout, RestoreMode.NEAR, Duration.ofMillis(5));
    }
  }

  /**
   * Leases of functions, and the placement and eviction of their replicas.
   *
   * @param idleAfter time without reads or writes after which a CRDT is evicted to disk
   * @param idleAfterWithFreeHeap replaces {@code idleAfter} while most of a large heap is free
   * @param primaries the name of the first primary of each function that has one
   * @param waitForNear the functions whose writes are answered only once the near peers have them
   */
  public record Functions(
      Duration lease,
      Duration checkInterval,
      Duration handoverTimeout,
      int minCopies,
      Duration awayAfter,
      Duration dropAfter,
      Duration idleAfter,
      Duration idleAfterWithFreeHeap,
      Map<String, String> primaries,
      Set<String> waitForNear) {

    static final Duration AUTO_IDLE_AFTER = Duration.ofSeconds(30);
    static final Duration AUTO_IDLE_AFTER_WITH_FREE_HEAP = Duration.ofMinutes(10);

    /** Without functions that wait for near peers. */
    public Functions(
        Duration lease,
        Duration checkInterval,
        Duration handoverTimeout,
        int minCopies,
        Duration awayAfter,
        Duration dropAfter,
        Duration idleAfter,
        Duration idleAfterWithFreeHeap,
        Map<String, String> primaries) {
      this(
          lease,
          checkInterval,
          handoverTimeout,
          minCopies,
          awayAfter,
          dropAfter,
          idleAfter,
          idleAfterWithFreeHeap,
          primaries,
          Set.of());
    }

    /** Without primaries. */
    public Functions(
        Duration lease,
        Duration checkInterval,
        Duration handoverTimeout,
        int minCopies,
        Duration awayAfter,
        Duration dropAfter,
        Duration idleAfter,
        Duration idleAfterWithFreeHeap) {
      this(
          lease,
          checkInterval,
          handoverTimeout,
          minCopies,
          awayAfter,
          dropAfter,
          idleAfter,
          idleAfterWithFreeHeap,
          Map.of());
    }

    /** With an eviction time that does not depend on the heap. */
    public Functions(
        Duration lease,
        Duration checkInterval,
        Duration handoverTimeout,
        int minCopies,
        Duration awayAfter,
        Duration dropAfter,
        Duration idleAfter) {
      this(
          lease,
          checkInterval,
          handoverTimeout,
          minCopies,
          awayAfter,
          dropAfter,
          idleAfter,
          idleAfter);
    }

    /** With the default eviction time. */
    public Functions(
        Duration lease,
        Duration checkInterval,
        Duration handoverTimeout,
        int minCopies,
        Duration awayAfter,
        Duration dropAfter) {
      this(
          lease,
          checkInterval,
          handoverTimeout,
          minCopies,
          awayAfter,
          dropAfter,
          AUTO_IDLE_AFTER,
          AUTO_IDLE_AFTER_WITH_FREE_HEAP);
    }
  }

  /**
   * Sessions of function instances.
   *
   * @param most maximum number of sessions, including disconnected ones that can be resumed
   * @param unanswered maximum number of operations and requests in flight per session
   * @param references maximum number of CRDTs that a session refers to by number
   * @param watches maximum number of watches per session
   * @param resumeTime how long a disconnected session can be resumed
   */
  public record Sessions(
      int most, int unanswered, int references, int watches, Duration resumeTime) {}

  /**
   * Direct connections, which replace gRPC streams.
   *
   * @param port 0 for any free port; empty if the node neither offers nor uses direct connections
   * @param socket the path of a Unix socket that is offered as well
   */
  public record Direct(OptionalInt port, Optional<Path> socket) {

    /** Returns the defaults of {@code reference.conf}. */
    public static Direct defaults() {
      return new SettingsReader(ConfigFactory.defaultReference()).direct();
    }
  }

  /**
   * The Redis port.
   *
   * @param port 0 for any free port; empty if the port is off
   * @param function the function of clients that name none
   * @param tls empty for plain TCP
   * @param clientBufferBytes the maximum size of one client's request, transaction or unsent replies
   * @param totalBufferBytes the maximum size of all clients' buffers together
   */
  public record Redis(
      OptionalInt port,
      String host,
      String function,
      Optional<Tls> tls,
      int maxClients,
      int clientBufferBytes,
      long totalBufferBytes) {

    /** The PEM files of the port's certificate chain and private key. */
    public record Tls(Path certificate, Path key) {}

    /** Returns the defaults of {@code reference.conf}. */
    public static Redis defaults() {
      return new RedisReader(ConfigFactory.defaultReference().getConfig("miso")).read();
    }
  }

  /**
   * Limits on connections.
   *
   * @param most maximum number of connections to the gRPC port
   * @param management maximum number of connections to the management port
   * @param freeDescriptors file descriptors that connections must leave free
   * @param idleTime time after which an idle connection is closed, or {@link #FOR_EVER}
   * @param resets maximum number of stream resets per connection in ten seconds
   * @param headerBytes maximum size of the headers of a call
   * @param replyBytes maximum size of a unary response
   */
  public record Connections(
      int most,
      int management,
      int freeDescriptors,
      Duration idleTime,
      int resets,
      long headerBytes,
      long replyBytes) {

    public static final Duration FOR_EVER = ChronoUnit.FOREVER.getDuration();

    /** Returns the defaults of {@code reference.conf}. */
    public static Connections defaults() {
      return new SettingsReader(ConfigFactory.defaultReference()).connections();
    }
  }

  /**
   * The web console.
   *
   * @param names additional host names that the console accepts, in lower case
   */
  public record Console(Access access, List<String> names) {

    /** Which clients may use the console. */
    public enum Access {
      /** Clients on the node's machine. */
      MACHINE,

      /** Any client that can reach the port. */
      NETWORK,

      NONE
    }
  }

  /**
   * Authentication of peers and functions.
   *
   * @param directory of certificates and keys; if it is the empty path, there is no authentication and peers use the gRPC port
   * @param openTo clients that need no authentication
   * @param isOpenOnPurpose whether {@code openTo} was set explicitly
   * @param host listening address for peers with certificates
   * @param port listening port for peers with certificates
   * @param sessions maximum number of sessions per function
   * @param watches maximum number of watches per function
   * @param calls maximum number of concurrent unary calls per function, if it has a token
   * @param requestBytesPercent one function's share of the request bytes in flight, if it has a token
   */
  public record Security(
      Path directory,
      Set<OpenTo> openTo,
      boolean isOpenOnPurpose,
      String host,
      int port,
      Duration rereadInterval,
      int sessions,
      int watches,
      int calls,
      int requestBytesPercent) {

    /** Kinds of client that can be exempt from authentication. */
    public enum OpenTo {
      PEERS,
      FUNCTIONS,
      /** Clients of the metrics endpoint. */
      METRICS
    }

    public Security {
      openTo = Set.copyOf(openTo);
    }

    public boolean isOpenTo(OpenTo who) {
      return openTo.contains(who);
    }

    /** Whether nodes have certificates. */
    public boolean isOn() {
      return !directory.toString().isEmpty();
    }

    /** Returns the defaults of {@code reference.conf}. */
    public static Security defaults() {
      return new SecurityReader(ConfigFactory.defaultReference().getConfig("miso")).read();
    }
  }

  /**
   * The node's place in the tree of sites.
   *
   * @param name empty for the default site
   * @param uplinks the addresses of nodes of the parent site; empty if this node dials none
   * @param prefixes the objects and Redis keys that the site exchanges with its parent
   * @param functions the functions that a node with uplinks replicates even before their first use
   * @param maxChildren the maximum number of child sites, and of uplinks from them to this node
   * @param idleRepairInterval the time between two audits on an uplink
   */
  public record Site(
      String name,
      List<Seed> uplinks,
      Prefixes prefixes,
      Set<String> functions,
      int maxChildren,
      UplinkTerms terms,
      Duration idleRepairInterval) {

    /** Returns the defaults of {@code reference.conf}. */
    public static Site defaults() {
      return new SiteReader(ConfigFactory.defaultReference().getConfig("miso")).read();
    }
  }

  /**
   * Automatic failover.
   *
   * @param voters the names of the voters, sorted; empty if the site has none
   * @param functions the functions that fail over automatically
   * @param isWitness true if this node holds no data of these functions
   * @param servesAlone true if a primary continues without a standby
   * @param timeout the silence after which a primary or a standby is suspected
   * @param requeue the functions whose popped list elements return if no client is known to have received them
   */
  public record Failover(
      List<String> voters,
      Set<String> functions,
      boolean isWitness,
      boolean servesAlone,
      Duration timeout,
      Set<String> requeue) {

    /** Creates settings with which no function requeues. */
    public Failover(
        List<String> voters,
        Set<String> functions,
        boolean isWitness,
        boolean servesAlone,
        Duration timeout) {
      this(voters, functions, isWitness, servesAlone, timeout, Set.of());
    }

    /** Returns the functions of which this node wants no data, even before they have failover. */
    public Set<String> witnessed() {
      return isWitness ? functions : Set.of();
    }

    /** Returns the defaults of {@code reference.conf}. */
    public static Failover defaults() {
      return new FailoverReader(ConfigFactory.defaultReference().getConfig("miso")).read("");
    }
  }

  /**
   * Triggers (docs/triggers.md).
   *
   * @param definitions by name, with their secrets
   * @param delivers false if this node leaves the delivery to its peers
   * @param caFile the authorities of receivers; empty for those of the JDK
   */
  public record Triggers(
      Map<String, TriggerSpec> definitions,
      boolean delivers,
      Optional<Path> caFile,
      Duration maxBackoff,
      Duration gapTimeout,
      long maxEventBytes) {
    /** Returns the defaults of {@code reference.conf}. */
    public static Triggers defaults() {
      return new TriggerReader(ConfigFactory.defaultReference().getConfig("miso")).read();
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
      return "Triggers" + definitions.keySet();
    }
  }

  /** Returns the address on which this node listens for peers. */
  public String peerHost() {
    return security.isOn() ? security.host() : grpcHost;
  }

  /** The address of a node to join. */
  public record Seed(String host, int port) {
    /**
     * Reads {@code host:port}.
     *
     * @throws InvalidSettingsException if the text is not {@code host:port}
     */
    public static Seed parse(String text) {
      try {
        Address address = Address.parse(text);
        return new Seed(address.host(), address.port());
      } catch (IllegalArgumentException e) {
        throw new InvalidSettingsException("address " + e.getMessage(), e);
      }
    }

    /** {@code host:port}, an IPv6 address in brackets. */
    @Override
    public String toString() {
      return new Address(host, port).toString();
    }
  }

  public record Discovery(
      List<DiscoveryMethod> methods,
      List<Seed> seeds,
      Duration interval,
      Duration noPeerNotice,
      String mdnsServiceName,
      Duration mdnsResolveTimeout,
      Service service) {}

  public enum FailureDetector {
    PHI_ACCRUAL,
    DEADLINE
  }

  /** Parameters of the phi-accrual failure detector. */
  public record PhiAccrual(double threshold, int maxSamples, Duration minStdDeviation) {}

  public record Peers(
      Duration heartbeatInterval,
      Duration acceptablePause,
      FailureDetector failureDetector,
      PhiAccrual phiAccrual,
      Duration redialMin,
      Duration redialMax,
      double redialJitter,
      Duration handshakeTimeout,
      Duration faultPause,
      int maxKnown,
      int maxConnected,
      int maxGone,
      Duration forgetAfter) {}

  /** The defaults of {@code reference.conf}, system properties applied. */
  public static NodeSettings defaults() {
    return from(SettingsFiles.load());
  }

  /**
   * Reads the section {@code miso}.
   *
   * @throws InvalidSettingsException with a message that names the key
   */
  public static NodeSettings from(Config root) {
    return from(root, name -> Path.of(""));
  }

  /**
   * Reads the section {@code miso} for a node that uses storage by default.
   *
   * @param usualDirectory returns the default data directory for a node's name
   */
  public static NodeSettings from(Config root, Function<String, Path> usualDirectory) {
    try {
      return new SettingsReader(root).read(usualDirectory);
    } catch (ConfigException e) {
      String advice = ConfigFactory.defaultReferenceUnresolved().hasPath("miso.grpc")
          ? ""
          : ". " + SettingsFiles.MERGE_ADVICE;
      throw new InvalidSettingsException("settings: " + e.getMessage() + advice, e);
    }
  }
}
