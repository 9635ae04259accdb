package io.miso.app.status;

import io.miso.app.terminal.Plural;
import io.miso.app.terminal.Table;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.node.site.SiteOverview;
import io.miso.node.site.SiteOverview.Entry;
import io.miso.node.site.SiteOverview.Relation;
import io.miso.node.site.SiteOverview.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lays out a node's place in the tree of sites for reading. The length does not depend on the number of sites. */
public final class SiteLines {
  private static final int MAX_STATUS_ROWS = 20;
  private static final int MAX_TOP_ROWS = 8;
  private static final int MAX_NAMES = 3;

  private final SiteStatus status;
  private final SiteOverview overview;

  public SiteLines(SiteStatus status) {
    this.status = status;
    this.overview = SiteOverview.of(status);
  }

  /** Describes the node's own site and its uplink. */
  String own() {
    if (status.getUplinksCount() == 0) {
      return overview.name();
    }
    return status.getUplinkFault().isEmpty()
        ? overview.name() + ", uplink to " + String.join(" or ", status.getUplinksList())
        : overview.name() + ", NO UPLINK (" + status.getUplinkFault() + ")";
  }

  /** Returns the section of {@code miso status}. */
  List<String> section() {
    if (overview.sites().isEmpty()) {
      return List.of("other sites: none");
    }
    Table table = new Table(
        "SITE",
        "STATE",
        ">BYTES SENT",
        ">RECEIVED",
        ">UNACKNOWLEDGED",
        ">OLDEST",
        "NODES",
        "PREFIXES");
    for (Entry entry : first(MAX_STATUS_ROWS)) {
      table.row(
          name(entry),
          state(entry),
          figure(entry, entry.sum(PeerStatus::getFrameBytesSent)),
          figure(entry, entry.sum(PeerStatus::getFrameBytesReceived)),
          unacknowledged(entry),
          oldest(entry),
          abridged(entry.site().getNodesList()),
          prefixes(entry.site().getReadableList(), entry.site().getReadableKeysList()));
    }
    List<String> lines = new ArrayList<>();
    lines.add(overview.below().isEmpty() ? "other sites" : "other sites (" + summary() + ")");
    lines.addAll(table.lines("  "));
    int omitted = overview.sites().size() - MAX_STATUS_ROWS;
    if (omitted > 0) {
      lines.add("  and " + omitted + " more; --json lists all");
    }
    return lines;
  }

  /** Returns the section of {@code miso top}, with an empty line after it; nothing without other sites. */
  List<String> top() {
    if (overview.sites().isEmpty()) {
      return List.of();
    }
    Table table = new Table(">UNACKNOWLEDGED", ">OLDEST", "STATE", "SITE");
    for (Entry entry : first(MAX_TOP_ROWS)) {
      table.row(unacknowledged(entry), oldest(entry), state(entry), name(entry));
    }
    List<String> lines = new ArrayList<>(table.lines(""));
    if (overview.sites().size() > MAX_TOP_ROWS) {
      lines.add(summary());
    }
    lines.add("");
    return lines;
  }

  /** Counts the sites below, as in "300 sites below this one: 2 offline, 298 online". */
  public String summary() {
    return Plural.of(overview.below().size(), "site") + " below this one: "
        + Stream.of(State.values())
            .filter(state -> overview.countBelow(state) > 0)
            .map(state -> overview.countBelow(state) + " " + state.label())
            .collect(Collectors.joining(", "));
  }

  /** Returns a site's state, and for how long it has been offline if that is known. */
  public static String state(Entry entry) {
    long offlineMs = entry.site().getOfflineMs();
    return entry.state() == State.OFFLINE && offlineMs > 0
        ? "offline for " + StatusPage.uptime(Duration.ofMillis(offlineMs))
        : entry.state().label();
  }

  private List<Entry> first(int count) {
    return overview.sites().stream().limit(count).toList();
  }

  private static String name(Entry entry) {
    return entry.relation() == Relation.PARENT ? entry.path() + " (parent)" : entry.path();
  }

  /** A node has figures only for its own uplinks. */
  private static String figure(Entry entry, long value) {
    return entry.site().getLinksCount() == 0 ? "-" : Long.toString(value);
  }

  private static String unacknowledged(Entry entry) {
    return entry.isUnacknowledgedABound()
        ? StatusPage.AT_MOST + entry.unacknowledged()
        : figure(entry, entry.unacknowledged());
  }

  private static String oldest(Entry entry) {
    long ms = entry.max(PeerStatus::getOldestUnacknowledgedMs);
    return ms == 0 ? "-" : StatusPage.time(ms);
  }

  private static String prefixes(List<String> objects, List<String> keys) {
    List<String> all = new ArrayList<>(objects);
    keys.forEach(prefix -> all.add("keys " + prefix + "*"));
    return objects.contains("") ? "(all)" : abridged(all);
  }

  private static String abridged(List<String> names) {
    if (names.size() <= MAX_NAMES) {
      return names.isEmpty() ? "-" : String.join(", ", names);
    }
    return String.join(", ", names.subList(0, MAX_NAMES)) + " and " + (names.size() - MAX_NAMES)
        + " more";
  }
}
