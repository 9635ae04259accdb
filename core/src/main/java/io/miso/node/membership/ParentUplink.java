package io.miso.node.membership;

import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.Handshake.Verdict;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.stream.Liveness;
import io.miso.node.replication.stream.PeerFaultException;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import io.miso.node.site.SitePermit;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Keeps one stream to a node of the parent site. It tries the configured addresses in turn, from one that depends on the node id, so that the parent's nodes share the children. */
final class ParentUplink implements StreamLink.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(Notices.LOGGER_NAME);

  /** After this many failures in a row, the node dials only once per fault pause, because each attempt may cost a TLS handshake on a metered link. */
  private static final int PERSISTENT_FAILURES = 100;

  private static final int MAX_PATIENCE = 3;

  private static final String DIAL = "uplink dial";

  private final UplinkScope scope;
  private final NodeSettings.Peers settings;
  private final List<Seed> addresses;
  private int index;
  private int failures;
  private @Nullable StreamLink current;

  /** The parent's node on the current stream; null during the handshake. */
  private @Nullable PeerIdentity parent;

  /** The last node that accepted the uplink. Its actor may still have a queue. */
  private @Nullable NodeId last;

  private long openedMs;
  private boolean delaysFirstRound = true;
  private boolean isLeaving;

  /** Starts to dial. The first discovery round must expect one more look. */
  ParentUplink(UplinkScope scope) {
    this.scope = scope;
    this.settings = scope.node().settings().peers();
    this.addresses = scope.node().settings().site().uplinks();
    this.index = Math.floorMod(scope.node().self().low(), addresses.size());
    setFault("connecting");
    dial();
  }

  private void dial() {
    StreamLink link = new StreamLink(true, this);
    current = link;
    // The first pass moves on quickly. Later ones give a slow link or a busy machine more time.
    int patience = Math.min(MAX_PATIENCE, 1 + failures / addresses.size());
    Duration timeout = scope.node().firstRound().timeout(settings.handshakeTimeout());
    scope.effects().later(DIAL, timeout.multipliedBy(patience), () -> {
      if (link.equals(current) && parent == null) {
        link.abandon(new TimeoutException("no response"));
      }
    });
    boolean isNew = !scope.node().directory().view().hasReachedParent();
    link.bind(scope
        .node()
        .transport()
        .dialUplink(address(), own -> scope.handshake().request(own, isNew), link));
  }

  private Seed address() {
    return addresses.get(index);
  }

  @Override
  public void frame(StreamLink link, PeerFrame frame, Runnable handled) {
    scope.actor().execute(() -> {
      if (link.equals(current)) {
        answered(link, frame, handled);
      }
    });
  }

  @Override
  public void closed(StreamLink link, @Nullable Throwable cause) {
    scope.actor().execute(() -> {
      if (link.equals(current)) {
        failed(UplinkScope.cause(link, cause), cause instanceof PeerFaultException);
      }
    });
  }

  private void answered(StreamLink link, PeerFrame frame, Runnable handled) {
    Verdict verdict = scope
        .handshake()
        .judgeParent(frame, address(), link.permit(), scope.node().transport().ownPermit());
    if (verdict instanceof Verdict.Accepted accepted) {
      opened(link, accepted.identity(), handled);
    } else if (verdict instanceof Verdict.Rejected rejected) {
      link.end(Frames.goodbye(rejected.reason(), rejected.detail()));
      failed(rejected.detail(), true);
    } else {
      Goodbye.Reason reason = frame.getGoodbye().getReason();
      if (reason == Goodbye.Reason.COPIED_NODE_ID) {
        scope.effects().nodeIdIsCopied();
      }
      link.close();
      failed(
          reason == Goodbye.Reason.PROTOCOL_VERSION
              ? "it runs a release without sites"
              : UplinkScope.cause(link, null),
          reason != Goodbye.Reason.SHUTTING_DOWN && reason != Goodbye.Reason.NOT_READY);
    }
  }

  private void opened(StreamLink link, PeerIdentity node, Runnable handled) {
    if (last != null && !last.equals(node.id())) {
      scope.remove(SiteNames.PARENT, last);
    }
    parent = node;
    last = node.id();
    openedMs = scope.node().clock().steadyMillis();
    SiteLink uplink = Objects.requireNonNull(node.uplink());
    LOG.info("uplink to {} of {} is open", node, SiteNames.describe(uplink.site()));
    warnOfRefusedPrefixes(uplink.grant());
    scope.node().transport().ownPermit().map(SitePermit::grant).ifPresent(this::warnOfUnusedGrant);
    setFault("");
    scope.effects().attach(node, link, handled);
  }

  private void warnOfRefusedPrefixes(Grant grant) {
    Prefixes wanted = scope.node().settings().site().prefixes();
    List<String> objects = wanted.objects().stream()
        .filter(
            prefix -> grant.readable().intersection(Prefixes.of(prefix)).list().isEmpty())
        .toList();
    if (!objects.isEmpty()) {
      LOG.warn(
          "the site's certificate allows no object with the prefixes {}, so those stay in this site; check MISO_SITE_PREFIXES",
          objects);
    }
    List<String> keys = wanted.keyTexts().stream()
        .filter(prefix -> grant
            .readable()
            .intersection(Prefixes.ofKeys(List.of(prefix)))
            .list()
            .isEmpty())
        .toList();
    if (!keys.isEmpty()) {
      LOG.warn(
          "the parent grants no Redis key with the prefixes {}, so those stay in this site; check MISO_SITE_KEYS, the site's certificate and the parent's release",
          keys);
    }
  }

  /** A site that sets only one of the two lists asks for nothing of the other kind. */
  private void warnOfUnusedGrant(Grant certified) {
    Prefixes wanted = scope.node().settings().site().prefixes();
    Prefixes granted = certified.readable();
    Prefixes used = granted.intersection(wanted);
    if (wanted.objects().isEmpty() && !granted.objects().isEmpty() && !granted.isAll()) {
      LOG.warn(
          "MISO_SITE_KEYS is set without MISO_SITE_PREFIXES, so the site does not exchange the objects {} that its certificate allows",
          granted.objects());
    } else if (used.keys().isEmpty()
        && wanted.keys().isEmpty()
        && !granted.keys().isEmpty()) {
      LOG.warn(
          "MISO_SITE_PREFIXES is set without MISO_SITE_KEYS, so the site does not exchange the Redis keys {} that its certificate allows",
          granted.keyTexts());
    }
  }

  /** Notes that the parent's record has arrived, so that fetches go to it. */
  void rowReceived() {
    endFirstRound();
  }

  private void endFirstRound() {
    if (delaysFirstRound) {
      delaysFirstRound = false;
      scope.node().firstRound().parentSettled();
    }
  }

  /** @param isRefusal true if the next attempt at this address would probably end in the same way */
  private void failed(String cause, boolean isRefusal) {
    PeerIdentity lost = parent;
    current = null;
    parent = null;
    if (isLeaving) {
      return;
    }
    if (lost != null) {
      scope.removeLater(
          SiteNames.PARENT, lost.id(), () -> parent != null && parent.id().equals(lost.id()));
      boolean hasLasted = scope.node().clock().steadyMillis() - openedMs
          > Liveness.untilLost(settings.acceptablePause()).toMillis();
      failures = hasLasted ? 0 : failures;
    }
    failures++;
    if (lost != null || failures <= addresses.size()) {
      LOG.atLevel(lost == null || isRefusal ? Level.WARN : Level.INFO)
          .log(
              "uplink to {} is down ({}); this site keeps working, and the node keeps dialling MISO_UPLINKS",
              address(),
              cause);
    }
    setFault(address() + ": " + cause);
    if (failures >= addresses.size()) {
      endFirstRound();
    }
    index = (index + 1) % addresses.size();
    scope.effects().later(DIAL, delay(isRefusal), this::dial);
  }

  /** Each address gets a quick attempt. The delay then doubles with each pass through the list. */
  private Duration delay(boolean isRefusal) {
    int passes = failures / addresses.size();
    long delayMs = failures >= PERSISTENT_FAILURES
            || (isRefusal && passes > 2 && failures % addresses.size() == 0)
        ? settings.faultPause().toMillis()
        : Math.min(
            settings.redialMax().toMillis(),
            settings.redialMin().toMillis() << Math.min(passes, 20));
    double jitter = 1 - settings.redialJitter() * scope.node().random().nextDouble();
    return Duration.ofMillis(Math.round(delayMs * jitter));
  }

  private void setFault(String fault) {
    scope.node().directory().topology().setUplinkFault(fault);
  }

  void leave() {
    isLeaving = true;
    scope.effects().later(DIAL, Duration.ZERO, () -> {});
    if (current != null) {
      current.end(scope.farewell());
    }
  }
}
