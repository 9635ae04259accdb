package io.miso.node.replication.peer;

import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.WithinPrefixes;
import io.miso.node.function.NeighbourSite;
import io.miso.node.function.SiteTable;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.site.Prefixes;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a view of each prefix of every child, also of those that are offline or connected to other nodes, and counts its evicted replicas in the background.
 * After a failover, each uplink would otherwise wait while this node reads its disk and scans its memory. Runs on the actor of all peers.
 */
final class StandbyDigests {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyDigests.class);
  private static final long INTERVAL_MS = 30_000;

  private record Count(String function, String prefix) {}

  private final CrdtTable table;
  private final Executor actor;
  private final Map<String, WithinPrefixes> views = new HashMap<>();
  private final Deque<Count> pending = new ArrayDeque<>();
  private long nextMs = Long.MIN_VALUE;

  StandbyDigests(CrdtTable table, Executor actor) {
    this.table = table;
    this.actor = actor;
  }

  /** Starts a pass over the children if one is due. It reads nothing for the prefixes that are counted. */
  void tick(SiteTable sites, long nowMs) {
    if (nowMs < nextMs || !pending.isEmpty()) {
      return;
    }
    nextMs = nowMs + INTERVAL_MS;
    Set<Count> counts = new LinkedHashSet<>();
    for (NeighbourSite child : sites.children()) {
      for (String prefix : child.grant().readable().list()) {
        child.record().getFunctionsList().forEach(each -> counts.add(new Count(each, prefix)));
      }
    }
    Set<String> prefixes = counts.stream().map(Count::prefix).collect(Collectors.toSet());
    views.forEach((prefix, view) -> {
      if (!prefixes.contains(prefix)) {
        view.close();
      }
    });
    views.keySet().retainAll(prefixes);
    prefixes.forEach(
        prefix -> views.computeIfAbsent(prefix, same -> table.within(Prefixes.of(prefix))));
    pending.addAll(counts);
    countPage();
  }

  /** A failure must not stop the actor. The next pass continues the count. */
  private void countPage() {
    try {
      countUntilPageIsRead();
    } catch (NodeLeftException closed) {
      pending.clear();
    } catch (UncheckedIOException e) {
      pending.clear();
      LOG.warn("cannot read the digests of the child sites' evicted replicas: {}", e.toString());
    }
  }

  /** Other messages come between the pages. */
  private void countUntilPageIsRead() {
    while (!pending.isEmpty()) {
      Count next = pending.element();
      if (!Objects.requireNonNull(views.get(next.prefix())).countPage(next.function())) {
        actor.execute(this::countPage);
        return;
      }
      pending.remove();
    }
  }
}
