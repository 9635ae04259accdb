package io.miso.node.replication.position;

import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.LogPosition;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PositionReport;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PositionReport}s between this node and one peer. As a receiver of changes, this node says where to continue, and stores the positions that the peer
 * grants. As a sender, it grants the peer's {@link Progress}. A report describes the present, and is repeated until the peer has seen it, so frames may be lost,
 * duplicated or reordered. Pure; time is an input.
 *
 * <p>A peer that cannot decode some of a function's replicas is granted no position in it. Its last position therefore precedes them all, so it gets them
 * after its upgrade, and neither it nor a node that inherits its positions is taken to have had them.
 */
public final class Reports {
  /** The limit for each list in a report, so that it fits into the smallest frame. Further inherited positions follow in later reports. */
  private static final int MAX_POSITIONS = 300;

  /** Within a site, a position that has advanced by this many log entries is reported at once. That costs little beside them, and keeps deferred changes few. */
  private static final int ENTRIES_PER_REPORT = 32;

  /** Within a site, a report with this many inherited positions asks for a reply. Each later report would repeat them until the peer has seen the latest. */
  private static final int POSITIONS_WORTH_A_REPLY = 4;

  /** The rest of the conversation with the peer. */
  public interface Link {
    void send(PeerFrame frame);

    /** Returns true if the peer may have no stream to another node of this site. */
    boolean misses(NodeId node);

    /** Returns true if the peer may get an uplink, and so needs the positions of other sites. */
    boolean mayLink();

    /** Returns true if everything that this node has acknowledged is on its disk. */
    boolean isSaved();
  }

  /** A caller that waits until the peer has seen a report. */
  private record Confirmation(long version, long sinceMs, LongConsumer confirmed) {}

  /** Both nodes' reports of one function, on the current stream. */
  private static final class Exchange {
    /** The parts of the latest report that the peer has to see. */
    private PositionReport news = PositionReport.getDefaultInstance();

    private long version;
    private long sentAtMs;
    private long seenByPeer;
    /** The latest version of the peer's report that this node has applied in full, and the latest that has arrived. */
    private long theirVersion;

    private long latestArrived;

    /** When a report of the peer arrived that this node has not confirmed; the highest possible time if there is none. */
    private long unconfirmedSinceMs = Long.MAX_VALUE;

    /** The first version with the current token, and with the current questions. */
    private long tokenVersion;

    private long asksVersion;
    private boolean owesReply;
    private List<NodeId> theyAsk = List.of();

    /** The peer has the inherited positions up to this revision. */
    private long inheritedRevision;

    /** The value of {@link #inheritedRevision} once the peer has seen the latest report. */
    private long sentRevision;

    /** The inherited positions in the latest report, until the peer has seen it. */
    private List<Positions.Entry> unseen = List.of();

    /** When this node first had news that it holds back; the highest possible time if it has none. */
    private long heldSinceMs = Long.MAX_VALUE;

    /** The peer's latest report that could not be applied, because the peer's record was still to come. */
    private @Nullable PositionReport early;

    private final List<Confirmation> confirmations = new ArrayList<>(0);

    /** The first position that covers this number is reported at once. */
    private long hurriedNumber = ChangeNumbers.NONE;

    private boolean isHurried(PositionReport next) {
      return news.getDelivered().getCovered() < hurriedNumber
          && next.getDelivered().getCovered() >= hurriedNumber;
    }
  }

  private final Positions positions;
  private final Feeds feeds;
  private final Link link;
  private final long scope;
  private final long pauseMs;
  private final long resendMs;
  private final Map<String, Exchange> exchanges = new TreeMap<>();

  /** The token of each function that this node wants. */
  private final Map<String, Long> tokens = new TreeMap<>();

  private Set<String> listedHere = Set.of();
  private Set<String> listedThere = Set.of();
  private PeerIdentity peer;
  private long lastVersion;

  /**
   * Creates the exchange with a peer.
   *
   * @param scope see {@link Positions.Origin}
   * @param pauseMs for how long news of little progress is held back, to save traffic
   */
  public Reports(PeerIdentity peer, long scope, long pauseMs, Feeds feeds, Link link) {
    this.peer = peer;
    this.positions = feeds.positions();
    this.feeds = feeds;
    this.link = link;
    this.scope = scope;
    this.pauseMs = pauseMs;
    this.resendMs = feeds.outbox().bounds().resendMs();
    feeds.whenSaved(progress -> {
      if (!feeds.copies().withholdsTypes(progress.function)) {
        positions.noteAcknowledged(this.peer, scope, progress);
      }
    });
  }

  /**
   * Starts on a new stream.
   *
   * @param lastKnown the peer's record from before the stream, if there is one
   */
  public void attached(PeerIdentity identity, @Nullable FunctionRow lastKnown, long nowMs) {
    peer = identity;
    exchanges.clear();

    listedThere = lastKnown == null ? Set.of() : listedIn(lastKnown);
    update(nowMs);
  }

  private static Set<String> listedIn(FunctionRow row) {
    return row.getFunctionsList().stream()
        .map(FunctionEntry::getFunction)
        .collect(Collectors.toSet());
  }

  /** Takes this node's membership record. The peer has not queued the changes of a function that was not wanted, so each newly wanted one gets a new token. */
  public void ownRow(FunctionRow row) {
    Set<String> wanted = FunctionView.wantedIn(row);
    listedHere = listedIn(row);
    tokens.keySet().retainAll(wanted);
    new TreeSet<>(wanted)
        .forEach(function -> tokens.computeIfAbsent(function, same -> positions.nextToken()));
  }

  /** Takes the peer's membership record, after {@link Feeds#peerRow}.  */
  public void peerRow(FunctionRow row, long nowMs) {
    listedThere = listedIn(row);

    for (Exchange exchange : exchanges.values()) {
      if (exchange.early != null) {
        resume(exchange, exchange.early, nowMs);
      }
    }
  }

  /** Sends the reports that are due. */
  public void update(long nowMs) {

    Set<String> functions = positions.functions();
    functions.retainAll(listedThere);
    functions.addAll(tokens.keySet());
    functions.addAll(feeds.wanted());
    exchanges
        .entrySet()
        .removeIf(each -> !functions.contains(each.getKey())
            && each.getValue().unconfirmedSinceMs == Long.MAX_VALUE
            && !each.getValue().owesReply
            && each.getValue().early == null);
    functions.forEach(function -> exchanges.computeIfAbsent(function, same -> new Exchange()));
    exchanges.forEach((function, exchange) -> update(function, exchange, false, nowMs));
  }

  private void update(String function, Exchange exchange, boolean isUrgent, long nowMs) {
    Feed feed = feeds.isPeerKnown() ? feeds.feed(function) : null;
    List<Positions.Entry> inherited = feed == null ? List.of() : inherited(feed.progress, exchange);
    PositionReport news = news(function, exchange, feed, nowMs);

    boolean hasInherited =
        scope == 0 && !inherited.isEmpty() && last(inherited) > exchange.sentRevision;
    // Without a recent position in a new node's log, a site that fails over to it gets all data.
    boolean hasMilestone = scope != 0
        && news.hasDelivered()
        && inherited.stream().anyMatch(each -> each.milestoneRevision() > exchange.sentRevision);
    if (hasInherited || hasMilestone || !news.equals(exchange.news)) {
      exchange.heldSinceMs = Math.min(exchange.heldSinceMs, nowMs);
    }
    boolean hasNews = exchange.heldSinceMs <= nowMs;
    boolean isUnseen = exchange.seenByPeer < exchange.version;
    // The peer confirms a token at once, and anything else with its next report.
    long patienceMs = resendMs + (exchange.seenByPeer < exchange.tokenVersion ? 0 : pauseMs);
    boolean isOverdue = isUnseen && nowMs - exchange.sentAtMs >= patienceMs;
    boolean isDue = exchange.owesReply
        || isOverdue
        || hasMilestone
        || Math.min(exchange.heldSinceMs, exchange.unconfirmedSinceMs) <= nowMs - pauseMs
        || (hasNews && (isUrgent || isPressing(exchange.news, news) || exchange.isHurried(news)));
    if (isDue && hasNews) {
      boolean isNewToken = news.getToken() != exchange.news.getToken();
      exchange.version = ++lastVersion;
      exchange.asksVersion = news.getAsksList().equals(exchange.news.getAsksList())
          ? exchange.asksVersion
          : exchange.version;
      exchange.tokenVersion = isNewToken ? exchange.version : exchange.tokenVersion;
      exchange.heldSinceMs = Long.MAX_VALUE;
      exchange.news = news;
      exchange.unseen = news.hasDelivered() ? inherited : List.of();
      exchange.sentRevision =
          exchange.unseen.isEmpty() ? exchange.inheritedRevision : last(inherited);
    }
    if (isDue) {
      boolean isLong = scope == 0 && exchange.unseen.size() >= POSITIONS_WORTH_A_REPLY;
      send(
          function,
          exchange,
          isOverdue || isLong || exchange.seenByPeer < exchange.tokenVersion,
          nowMs);
    }
  }

  /** Returns true for the first report, a new token, the first position for a token, and much progress within a site. */
  private boolean isPressing(PositionReport previous, PositionReport news) {
    return previous.getFunction().isEmpty()
        || news.getToken() != previous.getToken()
        || news.getForToken() != previous.getForToken()
        || (scope == 0 && hasMuchProgress(previous, news));
  }

  /** A node that copies its site's data commits much, but adds no entries to its log. */
  private static boolean hasMuchProgress(PositionReport previous, PositionReport news) {
    Position before = Position.of(previous.getDelivered());
    Position now = Position.of(news.getDelivered());
    return entriesIn(news) - entriesIn(previous) >= ENTRIES_PER_REPORT
        || now.milestone() - before.covered() >= ENTRIES_PER_REPORT;
  }

  private static long entriesIn(PositionReport report) {
    return report.getDelivered().getSent()
        + report.getOthersList().stream().mapToLong(LogPosition::getSent).sum();
  }

  private static long last(List<Positions.Entry> entries) {
    return entries.get(entries.size() - 1).revision();
  }

  /** Returns the positions that the peer has reached through this node, and does not get from their origins. Other sites learn only of this site's nodes. */
  private List<Positions.Entry> inherited(Progress progress, Exchange exchange) {
    return progress.inherited().stream()
        .filter(each -> each.revision() > exchange.inheritedRevision
            && !each.origin().node().equals(peer.id()))
        .filter(each -> scope == 0 ? isNewsInSite(each) : each.origin().scope() == 0)
        .limit(MAX_POSITIONS)
        .toList();
  }

  private boolean isNewsInSite(Positions.Entry entry) {
    return entry.origin().scope() == 0
        ? link.misses(entry.origin().node())
        : !entry.isFromSite() && !entry.origin().isRetired() && link.mayLink();
  }

  private PositionReport news(String function, Exchange exchange, @Nullable Feed feed, long nowMs) {
    PositionReport.Builder news =
        PositionReport.newBuilder().setFunction(function).setToken(token(function));
    for (NodeId node : exchange.theyAsk) {
      Position inSite = positions.get(function, new Positions.Origin(node, 0));
      Position known =
          inSite != null ? inSite : positions.get(function, new Positions.Origin(node, scope));
      if (known != null) {
        news.addOthers(known.encode().setNodeId(node.toBytes()));
      }
    }
    if (feed != null) {
      feed.progress.joins.origins(nowMs).stream()
          .limit(MAX_POSITIONS)
          .forEach(node -> news.addAsks(node.toBytes()));
      addDelivered(feed, exchange.news, news);
    }
    return news.build();
  }

  private void addDelivered(Feed feed, PositionReport previous, PositionReport.Builder news) {
    Progress progress = feed.progress;
    if (!progress.hasAdvanced() || feeds.copies().withholdsTypes(progress.function)) {
      return;
    }
    // On an uplink, changes outside the grant are not worth a report.
    boolean isUnchanged = scope != 0
        && previous.getForToken() == progress.token()
        && previous.getDelivered().getCovered() >= feed.lastRelevantNumber();
    Position position = new Position(
        positions.epochs().current(),
        progress.sent(),
        Math.max(0, progress.covered()),
        positions.dropped(progress.function),
        positions.epochs().currentNonce());
    news.setForToken(progress.token())
        .setDelivered(isUnchanged ? previous.getDelivered() : position.encode().build());
  }

  private long token(String function) {
    Long issued = tokens.get(function);
    return issued == null ? 0 : positions.token(function, issued);
  }

  private void send(String function, Exchange exchange, boolean wantsReply, long nowMs) {
    PositionReport.Builder report = exchange.news.toBuilder()
        .setVersion(exchange.version)
        .setSeen(exchange.theirVersion)
        .setWantsReply(wantsReply);
    if (exchange.seenByPeer >= exchange.asksVersion) {
      report.clearAsks();
    }
    exchange.unseen.forEach(each -> report.addInherited(each.encode()));
    Position received = positions.get(function, origin());
    if (received != null) {
      report.setReceived(received.encode());
    }
    exchange.owesReply = false;
    exchange.unconfirmedSinceMs = Long.MAX_VALUE;
    exchange.sentAtMs = nowMs;
    link.send(PeerFrame.newBuilder().setPositionReport(report).build());
  }

  /**
   * Asks the peer for a report. If its token is unchanged, it still has everything that it has acknowledged.
   *
   * @param confirmed receives the number up to which the peer has this node's changes, unless the peer does not reply in time
   */
  public void confirm(String function, LongConsumer confirmed, long nowMs) {
    Exchange exchange = exchanges.get(function);
    if (exchange != null && exchange.version > 0 && feeds.isTailing(function)) {
      exchange.version = ++lastVersion;
      exchange.confirmations.removeIf(each -> nowMs - each.sinceMs() > resendMs);
      exchange.confirmations.add(new Confirmation(exchange.version, nowMs, confirmed));
      send(function, exchange, true, nowMs);
    }
  }

  /**
   * Grants the peer the position that it has reached, without the usual pause.
   *
   * @param seen runs once the peer has that position, unless the peer does not reply in time
   */
  public void reportNow(String function, Runnable seen, long nowMs) {
    Exchange exchange = exchanges.get(function);
    if (exchange != null) {
      update(function, exchange, true, nowMs);
    }
    if (exchange == null || exchange.seenByPeer >= exchange.version) {
      seen.run();
    } else {
      confirm(function, covered -> seen.run(), nowMs);
    }
  }

  /** Grants the peer its position without the usual pause. It is about to drop tombstones, and only that position will show a restored copy of this node what it lacks. */
  public void hurry(String function) {
    Exchange exchange = exchanges.get(function);
    Feed feed = feeds.feed(function);
    if (exchange != null && feed != null) {
      exchange.hurriedNumber = feed.lastRelevantNumber();
    }
  }

  private void endConfirmations(Exchange exchange, PositionReport reply) {
    Feed feed = feeds.feed(reply.getFunction());
    boolean isValid = feed != null
        && reply.getToken() != 0
        && reply.getToken() == feed.progress.token()
        && !feeds.outbox().mayLose();
    while (!exchange.confirmations.isEmpty()
        && exchange.confirmations.get(0).version() <= reply.getSeen()) {
      Confirmation first = exchange.confirmations.remove(0);
      if (isValid) {
        first.confirmed().accept(feeds.covered(reply.getFunction()));
      }
    }
  }

  private Positions.Origin origin() {
    return new Positions.Origin(peer.id(), scope);
  }

  /**
   * Takes a report of the peer.
   *
   * @throws MalformedStateException if it exceeds a limit, or has an invalid node id
   */
  public void take(PositionReport report, long nowMs) throws MalformedStateException {
    requireValid(report);
    String function = report.getFunction();
    if (!listedHere.contains(function)
        && !listedThere.contains(function)
        && !exchanges.containsKey(function)) {
      return;
    }

    Exchange exchange = exchanges.computeIfAbsent(function, same -> new Exchange());
    exchange.seenByPeer = Math.max(exchange.seenByPeer, report.getSeen());
    if (exchange.seenByPeer >= exchange.version) {
      exchange.inheritedRevision = exchange.sentRevision;
      exchange.unseen = List.of();
    }
    if (report.getVersion() < exchange.latestArrived) {
      return;
    }
    exchange.latestArrived = report.getVersion();
    resume(exchange, report, nowMs);
    endConfirmations(exchange, report);
    // The peer repeats the report until this node can store what it grants.
    if (!report.hasDelivered() || link.isSaved()) {
      exchange.owesReply |= report.getWantsReply();
      boolean isNew = report.getVersion() > exchange.theirVersion;
      if (isNew) {
        exchange.theirVersion = report.getVersion();
        exchange.unconfirmedSinceMs = Math.min(exchange.unconfirmedSinceMs, nowMs);
      }
      if (report.getAsksCount() > 0) {
        exchange.theyAsk = report.getAsksList().stream().map(NodeId::of).toList();
      }
      store(report);
      if (isNew && report.getWantsReply()) {
        update(function, exchange, false, nowMs);
      }
    }
  }

  private static void requireValid(PositionReport report) throws MalformedStateException {
    if (Math.max(
            report.getAsksCount(), Math.max(report.getOthersCount(), report.getInheritedCount()))
        > MAX_POSITIONS) {
      throw new MalformedStateException(
          "a report has more than " + MAX_POSITIONS + " positions in one list");
    }
    try {
      report.getAsksList().forEach(NodeId::of);
      report.getOthersList().forEach(each -> NodeId.of(each.getNodeId()));
      report.getInheritedList().forEach(each -> NodeId.of(each.getNodeId()));
    } catch (IllegalArgumentException invalid) {
      throw new MalformedStateException(invalid);
    }
  }

  private void resume(Exchange exchange, PositionReport report, long nowMs) {
    String function = report.getFunction();
    Feed feed = feeds.isPeerKnown() && !feeds.isUnwanted(function) ? feeds.feed(function) : null;
    exchange.early = feed == null && report.getToken() != 0 ? report : null;
    if (feed == null || report.getToken() == 0) {
      return;
    }
    if (report.getToken() != feed.progress.token()) {
      exchange.inheritedRevision = 0;
      exchange.sentRevision = 0;
    }
    long stored = report.hasReceived()
        ? positions.epochs().covered(Position.of(report.getReceived()))
        : ChangeNumbers.NONE;
    feeds.resume(function, report.getToken(), stored, nowMs);
    Map<NodeId, Position> others = new HashMap<>();
    report
        .getOthersList()
        .forEach(each -> others.put(NodeId.of(each.getNodeId()), Position.of(each)));
    feed.progress.joins.setPeerPositions(others);
  }

  private void store(PositionReport report) {
    String function = report.getFunction();
    long token = token(function);
    if (!report.hasDelivered() || token == 0 || report.getForToken() != token) {
      return;
    }
    positions.advance(function, token, origin(), Position.of(report.getDelivered()), scope == 0);
    for (LogPosition each : report.getInheritedList()) {
      Positions.Origin origin =
          new Positions.Origin(NodeId.of(each.getNodeId()), scope == 0 ? each.getScope() : scope);
      positions.advance(function, token, origin, Position.of(each), scope == 0);
    }
  }
}
