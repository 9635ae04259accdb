package io.miso.redis.admin;

import static io.miso.redis.admin.InfoText.decimal;
import static io.miso.redis.admin.InfoText.label;

import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.engine.DatabaseFigures;
import io.miso.node.site.SiteOverview;
import io.miso.redis.command.Client;
import io.miso.redis.command.Command;
import io.miso.redis.context.Durations;
import io.miso.redis.context.ServerContext;
import io.miso.redis.context.Statistics;
import io.miso.redis.resp.Reply;
import io.miso.surroundings.ProcessUsage;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The sections of one {@code INFO} reply. A field that MISO does not measure is left out.
 *
 * @param databases of the client's function; empty if no section needs them
 */
record InfoReport(
    ServerContext context,

    Client client,
    List<DatabaseFigures> databases,
    long startedMs,
    Duration uptime,
    long nowMs) {

  /** The sections, in the order of the reply. */
  enum Section {
    SERVER("Server"),
    CLIENTS("Clients"),
    MEMORY("Memory"),
    PERSISTENCE("Persistence"),
    STATS("Stats"),
    REPLICATION("Replication"),
    CPU("CPU"),
    MODULES("Modules"),
    COMMANDSTATS("Commandstats"),
    ERRORSTATS("Errorstats"),
    LATENCYSTATS("Latencystats"),
    CLUSTER("Cluster"),
    KEYSPACE("Keyspace"),
    MISO("MISO");

    private final String title;

    Section(String title) {
      this.title = title;
    }

    String key() {
      return title.toLowerCase(Locale.ROOT);
    }
  }

  /** Writes the sections. {@link Section#MISO} is the last, and {@link #addStatus} completes it. */
  InfoText write(Set<Section> sections) {
    InfoText text = new InfoText();
    for (Section section : sections) {
      text.heading(section.title);
      switch (section) {
        case SERVER -> server(text);
        case CLIENTS -> clients(text);
        case MEMORY -> memory(text);
        case PERSISTENCE -> persistence(text);
        case STATS -> stats(text);
        case REPLICATION ->
          text.add("role", "master")
              .add("connected_slaves", context.node().broadcasts().peersOf(client.function()));
        case CPU -> cpu(text);
        case MODULES -> {}
        case COMMANDSTATS -> context.table().all().forEach(command -> commandStats(text, command));
        case ERRORSTATS ->
          statistics()
              .errorsByCode()
              .forEach((code, count) -> text.add("errorstat_" + label(code), "count=" + count));
        case LATENCYSTATS -> context.table().all().forEach(command -> latencyStats(text, command));
        case CLUSTER -> text.add("cluster_enabled", false);
        case MISO -> miso(text);
        case KEYSPACE -> keyspace(text);
      }
      context.info().forEach(section.key(), client.function(), text::add);
    }
    return text;
  }

  private Statistics statistics() {
    return context.statistics();
  }

  private void server(InfoText text) {
    text.add("redis_version", ServerContext.REDIS_VERSION)
        .add("server_name", "miso")
        .add("redis_mode", "standalone")
        .add(
            "os",
            System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                + System.getProperty("os.arch"))
        .add("arch_bits", System.getProperty("sun.arch.data.model", "64"))
        .add("process_id", ProcessHandle.current().pid())
        .add("run_id", context.node().nodeId() + "%08x".formatted((int) startedMs))
        .add("tcp_port", context.port())
        .add("server_time_usec", nowMs * 1000)
        .add("uptime_in_seconds", uptime.toSeconds())
        .add("uptime_in_days", uptime.toDays());
  }

  private void clients(InfoText text) {
    text.add("connected_clients", statistics().connectedClients.get())
        .add("maxclients", context.settings().maxClients())
        .add("blocked_clients", statistics().blockedClients.get())
        .add("watching_clients", statistics().watchingClients.get())
        .add("total_watched_keys", statistics().watchedKeys.get())
        .add("total_blocking_keys", statistics().blockingKeys.get())
        .add("total_blocking_keys_on_nokey", statistics().requiredBlockingKeys.get());
  }

  private void memory(InfoText text) {
    Runtime jvm = Runtime.getRuntime();
    long withGarbage = jvm.totalMemory() - jvm.freeMemory();
    long used = Math.min(withGarbage, context.node().liveHeapBytes());
    text.addSize("used_memory", used);
    ProcessUsage.read().ifPresent(usage -> text.addSize("used_memory_rss", usage.residentBytes()));
    text.addSize("used_memory_peak", Math.max(used, statistics().peakHeapBytes.get()))
        .add("used_memory_dataset", context.node().dataHeapBytes())
        .add("allocator_allocated", withGarbage)
        .addSize("maxmemory", 0)
        .add("maxmemory_policy", "noeviction")
        .add("mem_clients_normal", statistics().bufferedBytes.get())
        .add("mem_allocator", "jvm");
  }

  private void persistence(InfoText text) {
    boolean isLoading = !context.node().primaries().route(client.function()).isLocal();
    text.add("loading", isLoading)
        .add("async_loading", false)
        .add("rdb_changes_since_last_save", statistics().changes.get())
        .add("rdb_bgsave_in_progress", false)
        .add("rdb_last_save_time", startedMs / 1000)
        .add("aof_enabled", false)
        .add("aof_rewrite_in_progress", false);
    if (isLoading) {
      // Redis reports this if it has no estimate. Libraries ask again after that time.
      text.add("loading_eta_seconds", 1);
    }
  }

  private void stats(InfoText text) {
    Statistics counters = statistics();
    text.add("total_connections_received", counters.acceptedConnections.get())
        .add("total_commands_processed", counters.commands.get())
        .add("total_net_input_bytes", counters.inputBytes.get())
        .add("total_net_output_bytes", counters.outputBytes.get())
        .add("rejected_connections", counters.rejectedConnections.get())
        .add("expired_keys", counters.expiredKeys.get())
        .add("expired_fields", counters.expiredFields.get())
        .add("evicted_keys", 0)
        .add("evicted_clients", counters.evictedClients.get())
        .add("keyspace_hits", counters.hits.get())
        .add("keyspace_misses", counters.misses.get())
        .add("total_forks", 0)
        .add("total_error_replies", counters.errors.get());
  }

  private static void cpu(InfoText text) {
    ProcessUsage.read()
        .ifPresent(usage -> text.add("used_cpu_sys", seconds(usage.systemTime()))
            .add("used_cpu_user", seconds(usage.userTime())));
    ProcessHandle.current()
        .info()
        .totalCpuDuration()
        .ifPresent(time -> text.add("used_cpu_total", seconds(time)));
  }

  private static String seconds(Duration time) {
    return decimal(time.toMillis() / 1000.0);
  }

  private void commandStats(InfoText text, Command command) {
    Statistics.OfCommand counters = statistics().of(command.name());
    if (counters.calls().get() + counters.rejected().get() > 0) {
      text.add(
          "cmdstat_" + command.name(),
          "calls=" + counters.calls().get() + ",usec=" + counters.durations().total()
              + ",usec_per_call="
              + decimal(counters.durations().mean()) + ",rejected_calls="
              + counters.rejected().get() + ",failed_calls=" + counters.failed().get());
    }
  }

  private void latencyStats(InfoText text, Command command) {
    Durations durations = statistics().of(command.name()).durations();
    if (durations.count() > 0) {
      text.add(
          "latency_percentiles_usec_" + command.name(),
          "p50=" + durations.percentile(50) + ",p99=" + durations.percentile(99) + ",p99.9="
              + durations.percentile(99.9));
    }
  }

  private void miso(InfoText text) {
    text.add("miso_node", context.node().settings().nodeName())
        .add("miso_function", client.function())
        .add("miso_requeued_elements", context.statistics().requeuedElements.get())
        .add("miso_stream_import", true)
        .add("miso_max_value_bytes", context.node().settings().limits().valueBytes())
        .add(
            "miso_keys_only_on_disk",
            databases.stream().mapToLong(DatabaseFigures::evicted).sum())
        .add(
            "miso_type_conflicts",
            databases.stream().mapToLong(DatabaseFigures::conflicts).sum());
  }

  /** Adds the fields that come from the node's status. Any thread may call this. */
  static Reply addStatus(InfoText text, StatusResponse status, boolean isOperator) {
    text.add("miso_storage_mode", status.getStorage().getMode())
        .add("miso_storage_failing", !status.getStorage().getFault().isEmpty())
        .add("miso_heap_full", status.getHeap().getFull())
        .add("miso_peers", status.getPeersCount())
        .add(
            "miso_reachable_peers",
            status.getPeersList().stream()
                .filter(peer -> peer.getReachability() == PeerStatus.Reachability.REACHABLE)
                .count());
    if (status.getSite().hasParent()) {
      addUplink(text, SiteOverview.of(status.getSite()));
      text.add("miso_discarded_entries", status.getSite().getDiscardedEntries());
    }
    // Like the node's status, the details of peers are only for operators.
    int listed = isOperator ? status.getPeersCount() : 0;
    for (int i = 0; i < listed; i++) {
      PeerStatus peer = status.getPeers(i);
      text.add(
          "miso_peer" + i,
          "name=" + label(peer.getNode().getName()) + ",state="
              + peer.getReachability().name().toLowerCase(Locale.ROOT) + ",unacknowledged="
              + peer.getUnacknowledged() + ",behind_ms=" + peer.getOldestUnacknowledgedMs());
    }
    return text.reply();
  }

  private static void addUplink(InfoText text, SiteOverview site) {
    SiteOverview.Entry parent = site.sites().get(0);
    text.add("miso_site", site.name())
        .add("miso_uplink", parent.state().label())
        .add("miso_uplink_offline_ms", parent.site().getOfflineMs());
    // A node that goes through a peer's uplink does not know that peer's queue.
    if (parent.site().getLinksCount() > 0 || !parent.site().getOnline()) {
      text.add("miso_unsent_keys", parent.unacknowledged())
          .add("miso_unsent_is_upper_bound", parent.isUnacknowledgedABound())
          .add("miso_oldest_unsent_ms", parent.max(PeerStatus::getOldestUnacknowledgedMs));
    }
  }

  private void keyspace(InfoText text) {
    for (int index = 0; index < databases.size(); index++) {
      DatabaseFigures database = databases.get(index);
      if (database.crdts() > 0) {
        text.add(
            "db" + index,
            "keys=" + database.crdts() + ",expires=" + database.expiring() + ",avg_ttl="
                + database.meanTtlMs());
      }
    }
  }
}
