package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges this node's membership record with those of all other nodes, and derives which nodes are
 * removed and which functions this node keeps. Performs no I/O; time is an input.
 */
public final class FunctionRows {

  /**
   * The actions that the owner performs for this class.
   *
   * @param known receives each new view
   * @param publish announces this node's record
   * @param publishGone announces immediately that a node has left permanently; otherwise a node
   *     that took its address and had already learnt of it would keep counting on it
   * @param publishSite announces the changed record of a neighbouring site
   * @param gone reports that an absent node was removed
   * @param forgotten reports, once, that the peers have removed this node
   */
  public record Effects(
      Consumer<FunctionView> known,
      Consumer<FunctionRow> publish,
      Consumer<GoneNode> publishGone,
      Consumer<SiteRecord> publishSite,
      Consumer<NodeId> gone,
      Runnable forgotten) {}

  /**
   * How often a node republishes its record within the removal timeout. This shows that it is alive
   * to nodes that hear of it only through others.
   */
  private static final int SIGNS_OF_LIFE = 10;

  /** One logger for all of function discovery, because operators do not know its classes. */
  static final String LOGGER_NAME = "io.miso.node.discovery.FunctionDiscovery";

  private static final Logger LOG = LoggerFactory.getLogger(LOGGER_NAME);

  private final NodeId self;
  private final NodeSettings settings;
  private final OwnRow own;
  private final Effects effects;
  private final Absences absences;
  private final Keepers keepers;
  private final SiteRecords sites;
  private final Topology topology;
  private final Set<NodeId> reportedUnmet = new HashSet<>();
  private FunctionView view;
  private long passedMs;
  private long publishedMs;
  private boolean forgotten;

  /**
   * Creates the initial state and publishes this node's record.
   *
   * @param known the view from before the start
   */
  public FunctionRows(
      FunctionView known,
      Absences absences,
      Topology topology,
      NodeId self,
      NodeSettings settings,
      OwnRow own,
      Effects effects,
      long nowMs) {
    this.self = self;
    this.settings = settings;
    this.own = own;
    this.effects = effects;
    this.absences = absences;
    this.view = known;
    this.topology = topology;
    this.passedMs = nowMs;
    this.keepers = new Keepers(self, settings.functions().minCopies());
    this.sites = new SiteRecords(() -> view, settings.peers().forgetAfter(), this::siteWritten);
    own.describe(settings);
    ownChanged(nowMs);
  }

  /** Publishes this node's changed record. */
  public void ownChanged(long nowMs) {
    publishedMs = nowMs;
    FunctionRow row = own.toRow();
    know(view.own(row));
    effects.publish().accept(row);
    chooseKept(nowMs);
  }

  /** Merges a table received from a peer. */
  public void heard(FunctionTable table, long nowMs) {
    FunctionView before = view;
    know(view.merge(table));
    view.rows().forEach((node, row) -> {
      if (!Objects.equals(row, before.row(node))) {
        absences.renewed(node);
      }
    });
    table.getSitesList().forEach(site -> renewIfChanged(site.getKey(), before));
    view.gone().stream()
        .filter(node -> !before.isGone(node) && absences.isAbsent(node))
        .forEach(effects.gone());
    if (view.forgottenHere() && !forgotten) {
      forgotten = true;
      effects.forgotten().run();
    }
    chooseKept(nowMs);
  }

  /** Only an uplink changes the record of a site that is not removed. The record can arrive before the report of that uplink. */
  private void renewIfChanged(String key, FunctionView before) {
    NeighbourSite site = view.sites().get(key);
    if (site != null
        && !site.record().getIsRemoved()
        && !site.equals(before.sites().get(key))) {
      absences.renewed(site.absenceId());
    }
  }

  /** Records that a node is alive. */
  public void alive(NodeId node) {
    absences.alive(node);
  }

  /** Removes a node permanently, because it left or another node took its address. */
  public void gone(NodeId node, long nowMs) {
    if (!view.isGone(node)) {
      know(view.gone(node, nowMs));
      effects.publishGone().accept(GoneMarks.Mark.known(nowMs).of(node));
    }
    chooseKept(nowMs);
  }

  /** See {@link SiteRecords#set}. */
  void setSite(SiteRecord latest, long nowMs) {
    if (sites.set(latest)) {
      chooseKept(nowMs);
    }
  }

  /**
   * Declares that this node has the site's tombstones, if it has children and no node can have any that it lacks. Its peers then get theirs from it.
   *
   * @param hasYetToMeetSite see {@link FunctionDirectory#hasYetToMeetSite}
   */
  void becomeFirstParent(boolean hasYetToMeetSite, long nowMs) {
    if (!hasYetToMeetSite
        && view.rows().values().stream().noneMatch(FunctionRow::getHasSiteTombstones)
        && !view.sites().children().isEmpty()
        && own.setHasSiteTombstones()) {
      ownChanged(nowMs);
    }
  }

  private void siteWritten(SiteRecord record) {
    FunctionView before = view;
    know(view.merge(FunctionTable.newBuilder().addSites(record).build()));
    renewIfChanged(record.getKey(), before);
    effects.publishSite().accept(record);
  }

  /** Warns once about each node that this one knows only from the parent, and returns those to remove. */
  private Set<NodeId> checkUnmet(long nowMs) {
    Set<NodeId> away = absences.forAtLeast(settings.functions().awayAfter().toMillis());
    reportedUnmet.retainAll(away);
    Set<NodeId> overdue = new TreeSet<>();
    for (NodeId node : away) {
      FunctionRow row = view.row(node);
      if (row == null || !UnmetMembers.isPlaceholder(row)) {
        continue;
      }
      if (reportedUnmet.add(node)) {
        LOG.warn(
            "the parent knows node {} ({}) of this site, which this node has never met; tombstones wait for it. If it is running, add it to MISO_SEEDS",
            row.getName(),
            node);
      }
      if (absences.isAbsentFor(node, UnmetMembers.removedAfter(row, settings, nowMs))) {
        overdue.add(node);
      }
    }
    return overdue;
  }

  /** Accounts for elapsed time. Must be called once per check interval. */
  public void passed(long nowMs) {
    long mostMs = 2 * settings.functions().checkInterval().toMillis();
    Set<NodeId> watched = others();
    Set<String> online = topology.connections().onlineSites();
    for (NeighbourSite site : view.sites().all()) {
      watched.add(site.absenceId());
      if (online.contains(site.key())) {
        absences.alive(site.absenceId());
      }
    }
    absences.passed(Math.min(Math.max(0, nowMs - passedMs), mostMs), watched, sites.unexpected());
    passedMs = nowMs;
    long forgetMs = settings.peers().forgetAfter().toMillis();
    Set<NodeId> toForget = absences.forAtLeast(forgetMs);
    sites.remove(toForget);
    toForget.retainAll(others());
    toForget.addAll(checkUnmet(nowMs));
    GoneMarks.Part here = partHere(forgetMs);
    for (NodeId node : toForget) {
      FunctionRow row = view.row(node);
      if (row != null && UnmetMembers.isPlaceholder(row)) {
        LOG.warn(
            "former node {} ({}) of this site has not returned; removing it", row.getName(), node);
      } else {
        LOG.warn(
            "node {} has been offline for {} (miso.peers.forget-after); removing it from the cluster",
            node,
            settings.peers().forgetAfter());
      }
      know(view.forgotten(node, nowMs, here));
      effects.gone().accept(node);
    }
    if (Math.abs(nowMs - publishedMs) >= forgetMs / SIGNS_OF_LIFE) {
      own.renew();
      ownChanged(nowMs);
    }
    chooseKept(nowMs);
  }

  /**
   * Chooses the functions to keep. A removed node keeps none, because peers ignore its record and
   * would not count its replicas.
   */
  private void chooseKept(long nowMs) {
    Set<NodeId> away = absences.forAtLeast(settings.functions().awayAfter().toMillis());
    Set<String> kept = ForwardedFunctions.of(settings.site(), view, topology.connections());
    kept.addAll(keepers.chosen(view.rows(), away));
    if (own.keep(view.forgottenHere() ? Set.of() : kept)) {
      ownChanged(nowMs);
    }
  }

  /** Describes this node's side of a partition, without nodes that are halfway to removal. */
  private GoneMarks.Part partHere(long forgetMs) {
    Set<NodeId> there = new TreeSet<>(view.rows().keySet());
    there.removeAll(absences.forAtLeast(forgetMs / 2));
    there.add(self);
    return new GoneMarks.Part(there.size(), there.iterator().next());
  }

  Set<NodeId> others() {
    Set<NodeId> others = new HashSet<>(view.rows().keySet());
    others.remove(self);
    return others;
  }

  private void know(FunctionView latest) {
    view = latest;
    effects.known().accept(latest);
  }
}
