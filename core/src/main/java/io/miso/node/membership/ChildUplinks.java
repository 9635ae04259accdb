package io.miso.node.membership;

import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.function.NodeClaims;
import io.miso.node.function.SiteTable;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.Handshake.Verdict;
import io.miso.node.membership.ParentReadiness.Obstacle;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.stream.PeerFaultException;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.Limit;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Accepts the uplinks of child sites, one per node. Their nodes are never dialled, and are not introduced to any other node. */
final class ChildUplinks {
  private static final Logger LOG = LoggerFactory.getLogger(Notices.LOGGER_NAME);

  /** Further nodes of a site use another node of the parent, or their peers' uplinks. */
  private static final int MAX_PER_SITE = 64;

  private record Child(
      PeerIdentity identity, String site, long process, StreamLink link, Incumbent incumbent) {
    Claimant claimant() {
      return new Claimant(site, identity.id());
    }
  }

  /** A node id with the site that used it, so that one site's conduct has no effect on another's node. */
  private record Claimant(String site, NodeId node) {}

  private final UplinkScope scope;
  private final ParentReadiness readiness;
  private final int maxChildren;
  private final int maxPerSite;
  private final Map<NodeId, Child> byNode = new LinkedHashMap<>();
  private final Map<StreamLink, Child> byStream = new LinkedHashMap<>();

  /** The nodes that violated the protocol or their grant recently. */
  private final Set<Claimant> barred = new HashSet<>();

  /** The nodes that may still have an actor and a queue, longest disconnected first. */
  private final Set<Claimant> disconnected = new LinkedHashSet<>();

  ChildUplinks(UplinkScope scope, ParentReadiness readiness) {
    this.scope = scope;
    this.readiness = readiness;
    this.maxChildren = scope.node().settings().site().maxChildren();
    this.maxPerSite = Math.max(1, Math.min(MAX_PER_SITE, maxChildren / 2));
  }

  boolean isEmpty() {
    return byNode.isEmpty();
  }

  /** Handles the Hello of an uplink. No more frames are read from a rejected one. */
  void opened(StreamLink link, PeerFrame hello, Runnable handled) {
    SiteTable sites = scope.node().directory().view().sites();
    Optional<String> parent = Optional.ofNullable(sites.get(SiteNames.PARENT))
        .map(site -> site.record().getOutline().getName());
    Verdict verdict = scope
        .handshake()
        .judgeChild(hello, link.permit(), scope.node().transport().ownPermit(), parent);
    if (verdict instanceof Verdict.Accepted accepted) {
      SiteLink uplink = Objects.requireNonNull(accepted.identity().uplink());
      Child child = new Child(
          accepted.identity(), uplink.site(), accepted.process(), link, new Incumbent(link));
      Optional<Obstacle> obstacle =
          readiness.obstacle(child.site(), hello.getHello().getUplink().getIsNew());
      Optional<Verdict.Rejected> refusal = refusal(child, sites);
      if (refusal.isPresent()) {
        refuse(link, refusal.get());
      } else if (isContested(child)) {
        // An idle uplink has too few frames to show whether it is alive.
        scope.node().peers().tell(peers -> peers.probe(child.identity().id()));
        link.end(Incumbent.undecided());
      } else if (obstacle.isPresent()) {
        scope.notices().notReady(obstacle.get());
        link.end(Frames.goodbye(Goodbye.Reason.NOT_READY, obstacle.get().detail()));
      } else {
        accept(child, uplink, handled);
      }
    } else if (verdict instanceof Verdict.Rejected rejected) {
      refuse(link, rejected);
    } else {
      link.end(Frames.goodbye(Goodbye.Reason.SAME_NODE_ID, "MISO_UPLINKS names this node itself"));
    }
  }

  private Optional<Verdict.Rejected> refusal(Child child, SiteTable sites) {
    PeerIdentity node = child.identity();
    Child before = byNode.get(node.id());
    if (barred.contains(child.claimant())) {
      return Optional.of(new Verdict.Rejected(
          Goodbye.Reason.MALFORMED,
          node.toString(),
          "it violated the protocol recently and is temporarily blocked"));
    }
    if (before != null
        && (!before.site().equals(child.site())
            || (before.process() != child.process()
                && (node.incarnation() <= before.identity().incarnation()
                    || before.incumbent().outlives(child.process()))))) {
      return Optional.of(Handshake.copied(node.toString(), "another node", node.id()));
    }
    if (child.link().permit().isPresent()
        && new NodeClaims(scope.node().directory().view(), child.site())
            .isOfOtherChild(node.id())) {
      return Optional.of(Handshake.copied(node.toString(), "a node of another site", node.id()));
    }
    if (before == null && uplinksOf(child.site()) >= maxPerSite) {
      return Optional.of(Handshake.tooMany(
          node.toString(),
          "limit reached: the site has " + maxPerSite
              + " uplinks to this node of the parent; set MISO_UPLINKS on fewer nodes"));
    }
    if ((before == null && byNode.size() >= maxChildren)
        || (sites.get(child.site()) == null && sites.children().size() >= maxChildren)) {
      return Optional.of(Handshake.tooMany(
          node.toString(),
          "limit reached: the parent has " + maxChildren + " child sites or uplinks "
              + scope.node().limits().refusedBy(Limit.CHILD_SITES)));
    }
    if (sites.isFull() && sites.get(child.site()) == null) {
      // Without a record, no tombstone would wait for the site.
      return Optional.of(Handshake.tooMany(
          node.toString(),
          "limit reached: the parent has known too many sites; use the name of a removed one"));
    }
    return Optional.empty();
  }

  private boolean isContested(Child child) {
    Child before = byNode.get(child.identity().id());
    return before != null && before.process() != child.process();
  }

  private long uplinksOf(String site) {
    return byNode.values().stream().filter(child -> child.site().equals(site)).count();
  }

  private void refuse(StreamLink link, Verdict.Rejected rejected) {
    scope.notices().refused(link.remote(), rejected);
    link.end(Frames.goodbye(rejected.reason(), rejected.detail()));
  }

  private void accept(Child child, SiteLink uplink, Runnable handled) {
    Child before = byNode.put(child.identity().id(), child);
    if (before == null) {
      LOG.info("uplink from {} of site '{}' is open", child.identity().name(), child.site());
    } else {
      byStream.remove(before.link());
      before.link().close();
    }
    byStream.put(child.link(), child);
    disconnected.remove(child.claimant());
    child.link().send(scope.handshake().acceptance(uplink));
    scope.effects().attach(child.identity(), child.link(), handled);
  }

  /** Handles the end of any incoming stream. */
  void ended(StreamLink link, @Nullable Throwable cause) {
    Child child = byStream.remove(link);
    if (child == null) {
      return;
    }
    Claimant id = child.claimant();
    byNode.remove(id.node());
    if (cause instanceof PeerFaultException) {
      barred.add(id);
      scope
          .effects()
          .later(
              List.of("barred child", id),
              scope.node().settings().peers().faultPause(),
              () -> barred.remove(id));
    }
    LOG.atLevel(cause instanceof PeerFaultException ? Level.WARN : Level.INFO)
        .log(
            "uplink from {} of site '{}' is closed ({})",
            child.identity().name(),
            child.site(),
            UplinkScope.cause(link, cause));
    keepQueue(id);
  }

  /** Keeps a disconnected node's queue for a while. A site that has too many displaces its own. */
  private void keepQueue(Claimant id) {
    scope.removeLater(id.site(), id.node(), () -> !disconnected.contains(id));
    disconnected.add(id);
    List<Claimant> ofSite =
        disconnected.stream().filter(each -> each.site().equals(id.site())).toList();
    if (ofSite.size() > maxPerSite) {
      dropQueue(ofSite.get(0));
    } else if (disconnected.size() > scope.node().settings().peers().maxGone()) {
      dropQueue(disconnected.iterator().next());
    }
  }

  private void dropQueue(Claimant id) {
    disconnected.remove(id);
    scope.remove(id.site(), id.node());
  }

  /** Sends every child a Goodbye, so that it dials another node at once. */
  void leave() {
    byStream.keySet().forEach(link -> link.end(scope.farewell()));
    byStream.clear();
    byNode.clear();
  }
}
