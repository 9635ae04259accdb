package io.miso.app.daemon;

import io.miso.app.process.Exit;
import io.miso.app.process.Supervision;
import io.miso.app.terminal.UserFailure;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code miso node}: the daemon in the foreground. */
@Command(
    name = "node",
    description = "Run a node in the foreground until SIGTERM or Ctrl-C.",
    footerHeading = "%nEnvironment variables (all optional; defaults in parentheses):%n",
    footer = {
      "  MISO_NODE_NAME            name of the node (host name)",
      "  MISO_GRPC_HOST            address to listen on (127.0.0.1)",
      "  MISO_GRPC_PORT            gRPC port; 0 picks a free one (5001)",
      "  MISO_DIRECT_PORT          port for direct connections of SDKs and peers; 0",
      "                            picks a free one, off keeps them on gRPC (0)",
      "  MISO_SOCKET               Unix socket for direct connections (none)",
      "  MISO_REDIS_PORT           port for Redis clients, usually 6379 (off)",
      "  MISO_REDIS_HOST           address of the Redis port (127.0.0.1)",
      "  MISO_REDIS_FUNCTION       function of Redis clients that name no user (redis)",
      "  MISO_REDIS_TLS_CERT       PEM certificate chain of the Redis port (no TLS)",
      "  MISO_REDIS_TLS_KEY        PEM private key of that certificate",
      "  MISO_QUOTAS               disk quotas, as function=size, comma-separated (none)",
      "  MISO_PRIMARY              first primaries, as function=node, comma-separated (none)",
      "  MISO_WAIT_FOR_NEAR        functions whose writes wait for the near peers (none)",
      "  MISO_FAILOVER             functions that fail over automatically (none)",
      "  MISO_VOTERS               names of the nodes that decide failovers (none)",
      "  MISO_WITNESS              true if this node holds no data of these functions",
      "  MISO_REQUEUE              functions that requeue undelivered list pops",
      "  MISO_FAILOVER_ALONE       true if a primary continues without a standby",
      "  MISO_FAILOVER_TIMEOUT     silence after which a primary is replaced (3s)",
      "  MISO_TRIGGERS             definitions of triggers, as JSON or HOCON (none)",
      "  MISO_TRIGGER_SECRET       secret that signs their requests",
      "  MISO_TRIGGER_CA_FILE      PEM authorities of HTTPS receivers (the JDK's)",
      "  MISO_TRIGGER_DELIVER      false if this node never delivers events (true)",
      "  MISO_NODE_IP              address advertised to peers (the listening address)",
      "  MISO_MANAGEMENT_PORT      port of the console, metrics and health checks; 0",
      "                            picks a free one (8558)",
      "  MISO_CONSOLE              who may open /console: machine (local clients",
      "                            only), network or none (machine)",
      "  MISO_CONSOLE_NAMES        more host names for the console and the HTTP API",
      "  MISO_SEEDS                nodes to join: host:port,host:port",
      "  MISO_SITE                 the node's site; only nodes of one site are peers",
      "  MISO_UPLINKS              nodes of the parent site: host:port,host:port",
      "  MISO_SITE_PREFIXES        prefixes of the object ids that the site exchanges",
      "                            with its parent, separated by commas (all objects)",
      "  MISO_SITE_KEYS            prefixes of the Redis keys that the site exchanges",
      "  MISO_SITE_FUNCTIONS       functions to replicate before their first use",
      "  MISO_UPLINK_INTERVAL      pause between batches on the uplink (100 ms)",
      "  MISO_UPLINK_BANDWIDTH     bytes per second, such as 32 KiB (unlimited)",
      "  MISO_CLUSTER_NAME         peers with another cluster name are rejected (miso)",
      "  MISO_OVERLAY_DISCOVERY_NODE_TYPE",
      "                            peer discovery: mdns, config, akka-dns,",
      "                            kubernetes-api, or another Akka Discovery method",
      "                            (mdns,config)",
      "  MISO_DISCOVERY_SERVICE_NAME",
      "                            service name that discovery looks up (miso-node)",
      "  MISO_DISCOVERY_PORT_NAME  port name in that service (none: use this node's",
      "                            port)",
      "  MISO_MIDDLEWARE_DISCOVERY_MDNS_SVC_NAME",
      "                            mDNS service name (miso-middleware-instance.local)",
      "  MISO_OVERLAY_DISCOVERY_NODE_MDNS_SVC_NAME",
      "                            alias of the previous variable",
      "  MISO_MIDDLEWARE_REPLICATION_DELAY_MS",
      "                            delay before a change is sent to peers; 0 sends it",
      "                            immediately (200)",
      "  MISO_SECURITY_DIR         directory with the certificates and keys from 'ca",
      "                            node' (none: no authentication)",
      "  MISO_PEER_HOST            address to listen on for TLS peers (0.0.0.0)",
      "  MISO_PEER_PORT            port for TLS peers (5002)",
      "  MISO_OPEN_TO              access allowed without authentication:",
      "                            peers,functions,metrics or nobody (nobody; all",
      "                            three without MISO_SECURITY_DIR)",
      "  MISO_RESTORE_MODE         peers that are asked about a new name: near, reads",
      "                            (near, but not for blind writes), never or always",
      "                            (near)",
      "  MISO_RESTORE_NEAR         longest round trip of a near peer (5 ms)",
      "  MISO_STORAGE_MODE         sync: write to disk before acknowledging; async:",
      "                            write shortly afterwards; none: memory only (async)",
      "  MISO_MEMORY               heap usage above which idle CRDTs are evicted to",
      "                            disk: a size or a percentage (auto)",
      "  MISO_EVENT_LOOPS          threads that apply operations, 1 to 64 (auto: half",
      "                            of the cores, at most 8)",
      "  MISO_WARM_UP              longest warm-up before the node reports ready, or",
      "                            off (auto: 30 s, and only before a handover)",
      "  MISO_DATA_DIR             data directory, for one node only",
      "                            ($XDG_STATE_HOME/miso/NAME or",
      "                            ~/.local/state/miso/NAME, with the node's name)",
      "  MISO_TAKE_OVER            true: take over the data directory from a running",
      "                            node; false: fail if it is in use (false)",
      "  MISO_EXPORT_DIR           where the node stores the values that it sets",
      "                            aside during a recovery (the data directory)",
      "  MISO_LOG_LEVEL            ERROR, WARN, INFO, DEBUG or TRACE (INFO)",
      "  MISO_LOG_FORMAT           text or json (text)"
    })
public final class NodeCommand implements Callable<Integer> {
  @Option(names = "--supervised", hidden = true, paramLabel = "BASE")
  private @Nullable Path supervised;

  @Override
  public Integer call() {
    Exit.cleanlyOnSignal();
    Supervision supervision = supervised == null ? null : Supervision.watchParent(supervised);
    Map<String, String> variables = new HashMap<>(System.getenv());
    while (Turn.untilOver(Daemon.start(variables, supervision))) {
      // This JVM has served before, and clients are waiting.
      variables.put("MISO_WARM_UP", "off");
    }
    if (Exit.isLeaving()) {
      return 0;
    }
    throw new UserFailure("the node stopped unexpectedly; see the log above for the cause");
  }
}
