package io.miso.node.recovery;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.LostPeriod;
import io.miso.grpc.storage.v1.DeclaredRestore;
import io.miso.grpc.storage.v1.Delivery;
import io.miso.grpc.storage.v1.OwnHistory;
import io.miso.grpc.storage.v1.OwnStart;
import io.miso.grpc.storage.v1.StoredHistory;
import io.miso.grpc.storage.v1.UsedGrant;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.Primaries;
import io.miso.node.replication.position.Positions;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteLink;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The history of a node's data directory: its starts, ids, sites and grants. It decides which replica ids are safe to continue. Every change is stored no later
 * than the data that depends on it. Thread-safe.
 */
public final class History implements Positions.Listener {
  static final int MAX_FORMER_IDS = 8;
  static final int MAX_LOST_PERIODS = 8;
  private static final int MAX_GRANTS = 8;

  /** If more functions have dropped data, all count as having done so. */
  private static final int MAX_DROPPING_FUNCTIONS = 100;

  /** Beyond it, the oldest entry is dropped, so that reviews keep more read-only values. */
  private static final int MAX_INHERITING_FUNCTIONS = 1_000;

  private final Durability durability;
  private final Births births;
  private final Positions positions;
  private final NodeClock clock;
  private final Neighbours neighbours;
  private final UncheckedPeers unchecked;
  private final OwnHistory.Builder own;
  private final long incarnation;

  /** The neighbours that have yet to confirm this start. Empty if all have, or if none can. */
  private final Set<ByteString> awaitedWitnesses = new HashSet<>();

  private final long previouslyValidAbove;
  private volatile boolean wasConnected;

  private History(Durability durability, Births births, Positions positions, NodeClock clock) {
    StoredHistory stored = durability.history();
    this.durability = durability;
    this.births = births;
    this.positions = positions;
    this.clock = clock;
    this.neighbours = new Neighbours(stored);
    this.unchecked = new UncheckedPeers(stored.getUncheckedList());
    this.own = stored.getOwn().toBuilder();
    this.incarnation = positions.starts().get(positions.starts().size() - 1).getIncarnation();
    this.previouslyValidAbove = own.getValidAbove();
  }

  /** Loads the history and adds this start. It must precede the first write. */
  public static History start(
      NodeSettings settings,
      Durability durability,
      Births births,
      Positions positions,
      NodeClock clock) {
    History history = new History(durability, births, positions, clock);
    history.addStart(settings);
    positions.listen(history);
    return history;
  }

  private synchronized void addStart(NodeSettings settings) {
    if (own.getStartsCount() > 0 && lastStart().hasLastGeneration() && !own.getIsRestored()) {
      awaitedWitnesses.addAll(own.getWitnessesList());
      if (!own.getSiteWitness().isEmpty()) {
        awaitedWitnesses.add(own.getSiteWitness());
      }
    }
    noteNames(settings.nodeName(), settings.site().name());
    long generation = births.given().last();
    own.addStarts(OwnStart.newBuilder().setIncarnation(incarnation).setGenerationsAfter(generation))
        .setValidAbove(generation)
        .clearWitnesses()
        .clearSiteWitness();
    while (own.getStartsCount() > positions.starts().size()) {
      own.removeStarts(0);
    }
    if (own.getIsRestored()) {
      own.setIsRestored(false)
          .setDeclaredRestore(DeclaredRestore.newBuilder()
              .setStart(lineage().presentStart())
              .setTimeMs(clock.millis()));
      rolledBackBefore(incarnation, false);
    }
    births.retire(own.getRetiredUpTo());
    store();
  }

  private void noteNames(String node, String site) {
    if (own.getStartsCount() == 0) {
      own.setInSiteSince(durability.keeps() && positions.starts().size() == 1 ? incarnation : 0);
    } else if (!own.getSite().equals(site)) {
      boolean isBack = own.getFormerSite().equals(site);
      own.setFormerSite(isBack ? "" : own.getSite())
          .setInSiteSince(incarnation)
          .clearInheritedSince();
    }
    // A copy on another machine looks like a renamed node.
    boolean isRenamed = own.getStartsCount() > 0 && !own.getNodeName().equals(node);
    own.setDoubtsPrimaries(own.getDoubtsPrimaries() || isRenamed)
        .setNodeName(node)
        .setSite(site);
  }

  /** Returns true if the peers know this directory under another name and another address. */
  synchronized boolean isOnAnotherMachine(Seed address) {
    return !own.getKnownAddress().isEmpty()
        && !own.getKnownAddress().equals(address.toString())
        && !own.getKnownName().equals(own.getNodeName());
  }

  /** Notes the address under which a peer now knows this node. */
  synchronized void knownAt(Seed address) {
    own.setKnownName(own.getNodeName()).setKnownAddress(address.toString());
    store();
  }

  private OwnStart.Builder lastStart() {
    return own.getStartsBuilder(own.getStartsCount() - 1);
  }

  long incarnation() {
    return incarnation;
  }

  Neighbours neighbours() {
    return neighbours;
  }

  UncheckedPeers unchecked() {
    return unchecked;
  }

  /** Returns a snapshot. */
  synchronized Lineage lineage() {
    return new Lineage(births.given(), positions.starts(), own.build());
  }

  /** Returns a snapshot for a neighbour. To the parent, a site has merely dropped the objects that it deleted while it did not share them. */
  synchronized Lineage lineageFor(PeerIdentity neighbour) {
    long droppedIn = Math.max(
        own.getAllDroppedIn(), RecoveryScope.isParent(neighbour) ? own.getGrantChangedIn() : 0);
    return new Lineage(
        births.given(),
        positions.starts(),
        own.clone().setAllDroppedIn(droppedIn).build());
  }

  /** Has the next commit write the history. */
  void store() {
    durability.storeHistory(this::encode);
  }

  private synchronized StoredHistory encode() {
    return neighbours.encode().addAllUnchecked(unchecked.encode()).setOwn(own).build();
  }

  /** Continues under another node id, with all data. */
  public synchronized void changeId(NodeId fresh) {
    List<ByteString> ids = new ArrayList<>(own.getFormerIdsList());
    ids.add(births.given().node().toBytes());
    own.clearFormerIds()
        .addAllFormerIds(ids.subList(Math.max(0, ids.size() - MAX_FORMER_IDS), ids.size()))
        .clearWitnesses()
        .clearSiteWitness();
    awaitedWitnesses.clear();
    births.renew(fresh);
    store();
  }

  /** Records that a start began on an old copy of the directory. Returns false if that was known. */
  synchronized boolean rolledBackBefore(long start, boolean isReportedByOtherSite) {
    if (start <= own.getRolledBackIn()) {
      return false;
    }
    addLostPeriod(start);
    own.setRolledBackIn(start)
        .clearInheritedSince()
        .setDoubtsPeers(isReportedByOtherSite)
        .setRetiredUpTo(Math.max(own.getRetiredUpTo(), lineage().generationsAfter(start)))
        .setDoubtsPrimaries(true);
    births.retire(own.getRetiredUpTo());
    awaitedWitnesses.clear();
    store();
    return true;
  }

  /** Notes a peer's rollback that another site has noticed first. If this node was in the site then, it may lack the same writes. */
  synchronized void siteRolledBackIn(long start) {
    if (start > Math.max(own.getSiteRolledBackIn(), own.getInSiteSince())) {
      own.setSiteRolledBackIn(start);
      store();
    }
  }

  private void addLostPeriod(long start) {
    // An earlier release did not record the periods.
    long recordedMs =
        own.getLostCount() == 0 ? 0 : own.getLost(own.getLostCount() - 1).getUntilMs();
    boolean lacksEarlier = recordedMs != TimeUnit.SECONDS.toMillis(own.getRolledBackIn());
    long fromMs = own.getStartsList().stream()
        .filter(each -> each.getIncarnation() < start && !lacksEarlier)
        .mapToLong(OwnStart::getSavedUntilMs)
        .max()
        .orElse(0);
    own.addLost(
        LostPeriod.newBuilder().setFromMs(fromMs).setUntilMs(TimeUnit.SECONDS.toMillis(start)));
    if (own.getLostCount() > MAX_LOST_PERIODS) {
      own.getLostBuilder(1)
          .setFromMs(Math.min(own.getLost(0).getFromMs(), own.getLost(1).getFromMs()));
      own.removeLost(0);
    }
  }

  /** Makes this node's primaries wait for all nodes of the site, if another copy of the directory may have served or moved them. */
  public synchronized void restrain(Primaries primaries) {
    primaries.setFormerIds(own.getFormerIdsList().stream().map(NodeId::of).toList());
    if (own.getDoubtsPrimaries()) {
      primaries.doubt(this::trustPrimaries);
    }
  }

  private synchronized void trustPrimaries() {
    own.setDoubtsPrimaries(false);
    store();
  }

  synchronized boolean awaitsConfirmationBy(NodeId neighbour) {
    return awaitedWitnesses.contains(neighbour.toBytes());
  }

  /** A witness confirms only one successor of a start, so at most one copy of the directory continues that start's replica ids. */
  synchronized void confirmedBy(NodeId witness) {
    if (awaitedWitnesses.remove(witness.toBytes()) && awaitedWitnesses.isEmpty()) {
      own.setValidAbove(previouslyValidAbove);
      markConnected();
      births.confirm(previouslyValidAbove);
    }
  }

  /**
   * Notes that a neighbour has stored this start. The witnesses are the peers with storage, and one node of another site.
   *
   * @param isPeer tests whether a node is still a member of this site
   */
  synchronized void witnessedBy(PeerIdentity neighbour, Predicate<NodeId> isPeer) {
    if (!neighbour.durable()) {
      return;
    }
    if (neighbour.uplink() == null) {
      Set<ByteString> witnesses = new LinkedHashSet<>(own.getWitnessesList());
      witnesses.removeIf(node -> !isPeer.test(NodeId.of(node)));
      witnesses.add(neighbour.id().toBytes());
      own.clearWitnesses().addAllWitnesses(witnesses);
    } else {
      own.setSiteWitness(neighbour.id().toBytes());
    }
    store();
  }

  /** Notes the grant of an uplink to the parent. */
  synchronized void useGrant(SiteLink uplink) {
    long scope = uplink.scope(own.getSite());
    List<UsedGrant> grants = new ArrayList<>(own.getGrantsList());
    if (!grants.isEmpty()) {
      UsedGrant previous = grants.get(grants.size() - 1);
      if (previous.getScope() == scope) {
        return;
      }
      retire(scope, grants);
      own.setIsGrantUnreviewed(own.getIsGrantUnreviewed() || !narrows(uplink, previous))
          .setGrantChangedIn(incarnation);
    }
    grants.add(
        UsedGrant.newBuilder().setScope(scope).setGrant(uplink.grant().encode()).build());
    while (grants.size() > MAX_GRANTS) {
      positions.forgetScope(grants.remove(0).getScope());
    }
    own.clearGrants().addAllGrants(grants);
    store();
  }

  /** Gives the earlier use of a scope an unused number, so that its positions stay apart from the coming ones. */
  private void retire(long scope, List<UsedGrant> grants) {
    List<Long> used = grants.stream().map(UsedGrant::getScope).toList();
    int index = used.indexOf(scope);
    if (index < 0) {
      positions.forgetScope(scope);
      return;
    }
    int retired = -1;
    while (used.contains((long) retired)) {
      retired--;
    }
    positions.forgetScope(retired);
    positions.retireScope(scope, retired);
    grants.set(index, grants.get(index).toBuilder().setScope(retired).build());
  }

  /** Returns the scopes of the latest grants that this site has only narrowed since. The parent has kept the tombstones of the remaining objects throughout. */
  synchronized Set<Long> narrowedScopes(SiteLink uplink) {
    Set<Long> scopes = new HashSet<>();
    for (int i = own.getGrantsCount() - 1; i >= 0 && narrows(uplink, own.getGrants(i)); i--) {
      scopes.add(own.getGrants(i).getScope());
    }
    return scopes;
  }

  /** A scope also depends on the site's name, and the parent keeps tombstones by that name. */
  private boolean narrows(SiteLink uplink, UsedGrant earlier) {
    Grant grant = Grant.of(earlier.getGrant());
    return grant.includes(uplink.grant())
        && new SiteLink(true, uplink.site(), grant, uplink.terms()).scope(own.getSite())
            == earlier.getScope();
  }

  synchronized void checkedWithParent(NodeId parent) {
    own.setIsGrantUnreviewed(false).setLastParent(parent.toBytes());
    store();
  }

  @Override
  public synchronized boolean acknowledged(
      String function, PeerIdentity peer, long scope, long covered, long ownCovered) {
    // A child cannot remove its parent, and a hub would have to store this for all its sites.
    return (peer.uplink() == null || peer.uplink().isToParent())
        && neighbours.delivered(Delivery.newBuilder()
            .setFunction(function)
            .setNodeId(peer.id().toBytes())
            .setScope(scope)
            .setIncarnation(peer.incarnation())
            .setCovered(covered)
            .setOwnCovered(ownCovered)
            .setValidAbove(own.getValidAbove())
            .setGeneration(births.given().last())
            .setTimeMs(clock.millis())
            .build());
  }

  @Override
  public synchronized long intactSince(String function) {
    long since = own.getInheritedSinceOrDefault(function, ownIntactSince(function));
    return since == 0 ? 0 : Math.max(since, own.getSiteRolledBackIn());
  }

  private long ownIntactSince(String function) {
    // An incarnation of 0 stands for a directory of release 0.4.
    long since = Math.max(1, Math.max(own.getRolledBackIn(), own.getInSiteSince()));
    return Lineage.hasDroppedSince(own, function, since) || !durability.keeps() ? 0 : since;
  }

  /** A later number also replaces an inherited one, because the peer may have learned of a rollback since. */
  @Override
  public synchronized void caughtUp(String function, long intactSince) {
    long ofOwnData = ownIntactSince(function);
    if (intactSince != 0
        && (ofOwnData == 0 || intactSince < ofOwnData)
        && intactSince != intactSince(function)
        && !own.getDoubtsPeers()) {
      own.putInheritedSince(function, intactSince);
      if (own.getInheritedSinceCount() > MAX_INHERITING_FUNCTIONS) {
        own.removeInheritedSince(own.getInheritedSinceMap().keySet().iterator().next());
      }
      store();
    }
  }

  @Override
  public void removedByParent(List<ByteString> nodes) {
    if (neighbours.addRemoved(nodes)) {
      store();
    }
  }

  @Override
  public synchronized void saving() {
    lastStart().setSavedUntilMs(clock.millis());
    store();
  }

  @Override
  public void joining() {
    if (!wasConnected) {
      markConnected();
    }
  }

  private synchronized void markConnected() {
    lastStart().setWasConnected(true);
    store();
    wasConnected = true;
  }

  @Override
  public synchronized void dropping(String function) {
    if (own.containsInheritedSince(function)) {
      own.removeInheritedSince(function);
      store();
    }
    if (own.getDroppedInOrDefault(function, 0) < incarnation
        && own.getAllDroppedIn() < incarnation) {
      own.putDroppedIn(function, incarnation);
      if (own.getDroppedInCount() > MAX_DROPPING_FUNCTIONS) {
        own.clearDroppedIn().setAllDroppedIn(incarnation);
      }
      store();
    }
  }
}
