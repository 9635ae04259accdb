package io.miso.node.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.Heartbeat;
import io.miso.grpc.replication.v1.LogPosition;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import io.miso.grpc.replication.v1.PositionReport;
import io.miso.node.TestNodes;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.discovery.AkkaDetector;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.heap.Fullness;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.Durability;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.KnownRows;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.audit.DigestTable;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.CrdtUpdate;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.Deltas;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.position.Feeds;
import io.miso.node.replication.position.Joined;
import io.miso.node.replication.position.LogMark;
import io.miso.node.replication.position.Position;
import io.miso.node.replication.position.Positions;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.RecordedStream;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One {@link Peer} of a node that runs function {@code f}. The test is the other end, and the actor. */
final class TestPeer {
  static final ObjectKey OBJECT = new ObjectKey("f", "o");

  /** This node's incarnation. */
  static final long EPOCH = 5;

  /** The peer's first token. */
  static final long TOKEN = 100;

  final TestReplicas replicas = new TestReplicas();
  final List<Long> wakes = new ArrayList<>();
  final List<String> ends = new ArrayList<>();
  final Positions positions;
  final Peer peer;
  FunctionDirectory directory = KnownRows.directory(TestNodes.id(1), "f");
  PeerIdentity identity;
  RecordedStream wire = new RecordedStream();
  StreamLink link = new StreamLink(true, new Ends());
  long nowMs;
  int receivers = 1;

  boolean isFull;
  boolean isSaved = true;
  boolean missesOthers;
  boolean isOnLoop;
  boolean hasRecovered;

  private final Deque<Runnable> mailbox = new ArrayDeque<>();
  private long lastIndex;
  private long reportVersion;
  private int answeredBatches;

  TestPeer(String changedSettings) {
    this(changedSettings, TestNodes.peer(2), Durability.NONE);
  }

  /** @param disk supplies the stored positions */
  TestPeer(String changedSettings, PeerIdentity identity, Durability disk) {
    NodeSettings settings = TestNodes.settings(changedSettings);
    SiteLink uplink = identity.uplink();
    this.identity = identity;
    this.positions = new Positions(disk, EPOCH);
    this.peer = new Peer(
        settings,
        identity,
        () -> directory.view(),
        uplink == null ? Copies.in(replicas.table) : Copies.onUplink(replicas.table, uplink),
        positions,
        new PeerTraffic(100, new PeerTraffic.PeerEvents()),
        AkkaDetector.liveness(settings.peers()),
        new Effects());
  }

  static CrdtKey key(int number) {
    return new CrdtKey(OBJECT, "n" + number, CrdtType.PNCOUNTER);
  }

  static List<String> nameRange(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> key(i).name()).toList();
  }

  static List<String> names(List<CrdtUpdate> updates) {
    return updates.stream().map(update -> update.address().getName()).toList();
  }

  static PNCounter counted(long amount) {
    return PNCounter.empty().add(new ReplicaId(9, 9, 1), amount).state();
  }

  static Crdt<?> deleted() {
    return counted(1).delete().state();
  }

  static LogPosition.Builder position(long epoch, long covered) {
    return LogPosition.newBuilder().setEpoch(epoch).setCovered(covered);
  }

  static PeerFrame frameOf(PositionReport.Builder report) {
    return PeerFrame.newBuilder().setPositionReport(report).build();
  }

  /** Opens a new stream. */
  RecordedStream attach() {
    wire = new RecordedStream();
    link = new StreamLink(true, new Ends());
    link.bind(wire);
    if (hasRecovered) {
      link.markRecovery();
    }
    answeredBatches = 0;
    peer.attached(identity, link, nowMs);
    assertThat(peer.uses(link)).isTrue();
    return wire;
  }

  /** Opens a stream, on which the peer wants the function and reports its first token and no position. */
  RecordedStream connect() {
    attach();
    row(1, true);
    take(report(TOKEN));
    return wire;
  }

  /** Sends the peer's record, by which it holds the function. */
  void row(long version, boolean runs) {
    take(KnownRows.frame(identity.id(), version, "f", runs));
  }

  void heartbeat(boolean isPeerFull) {
    take(PeerFrame.newBuilder()
        .setHeartbeat(Heartbeat.newBuilder().setFull(isPeerFull))
        .build());
  }

  /** Returns the peer's next report. */
  PositionReport.Builder report(long token) {
    return PositionReport.newBuilder()
        .setFunction("f")
        .setVersion(++reportVersion)
        .setToken(token);
  }

  void take(PositionReport.Builder report) {
    take(frameOf(report));
  }

  void take(PeerFrame frame) {
    peer.heard(frame, nowMs);
    try {
      peer.take(frame, nowMs);
    } catch (MalformedStateException e) {
      throw new AssertionError(e);
    }
    settle();
  }

  /** Delivers the marks and digests that were requested. */
  private void settle() {
    while (!mailbox.isEmpty()) {
      mailbox.remove().run();
    }
  }

  /** Lets time pass, with a tick each second and a peer that stays reachable. */
  void passSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nowMs += 1_000;
      peer.heard(PeerFrame.getDefaultInstance(), nowMs);
      peer.tick(nowMs);
      settle();
    }
  }

  /** Creates counters that are not in the log. */
  void fill(int from, int to) {
    IntStream.range(from, to).forEach(i -> replicas.put(key(i), counted(1)));
  }

  /** Creates or increments counters, in one log entry. */
  LogEntry write(int from, int to) {
    return append(IntStream.range(from, to)
        .mapToObj(i -> record(
            key(i),
            LogRecord.Kind.DELTA,
            counted(replicas.table.here(key(i)) == null ? 1 : replicas.lastNumber() + 1)))
        .toList());
  }

  void delete(int number) {
    append(List.of(record(key(number), LogRecord.Kind.TOMBSTONE, deleted())));
  }

  private LogRecord record(CrdtKey key, LogRecord.Kind kind, Crdt<?> state) {
    Versions versions = replicas.put(key, state).delta().versions();
    return new LogRecord(key, kind, new Delta(state, nowMs, versions), false);
  }

  private LogEntry append(List<LogRecord> records) {
    LogEntry entry = LogEntry.of("f", records);
    peer.append(List.of(entry), ++lastIndex, false, nowMs);
    return entry;
  }

  void enqueue(CrdtKey key, Delta delta, long atMs) {
    peer.append(List.of(Deltas.entry(key, delta)), ++lastIndex, false, atMs);
  }

  /**
   * Joins a state from node 3.
   *
   * @param source its place in that node's log; null if the node did not say
   */
  void join(CrdtKey key, Crdt<?> state, @Nullable Position source) {
    long after = replicas.lastNumber();
    peer.defer(
        Joined.of("f", TestNodes.id(3), source, after, List.of(replicas.put(key, state))), nowMs);
  }

  /** Returns the oldest batch without an answer, which the test has to give; null if there is none. */
  @Nullable
  Batch nextBatch() {
    settle();
    nowMs += 2;
    peer.wake(nowMs);
    settle();
    List<Batch> batches = batches();
    return answeredBatches == batches.size() ? null : batches.get(answeredBatches++);
  }

  /** Acknowledges batches one by one, and returns their states. */
  List<CrdtUpdate> acknowledge(int max) {
    List<CrdtUpdate> received = new ArrayList<>();
    for (int i = 0; i < max; i++) {
      Batch batch = nextBatch();
      if (batch == null) {
        break;
      }
      received.addAll(Batches.updates(batch));
      take(Frames.acknowledgement(batch.getSequence(), true));
    }
    return received;
  }

  List<CrdtUpdate> acknowledgeAll() {
    return acknowledge(Integer.MAX_VALUE);
  }

  /** Acknowledges all batches, and returns the names in them. */
  List<String> received() {
    return names(acknowledgeAll());
  }

  /** Answers the next batch by refusing some counters. */
  void refuse(int from, int to) {
    BatchRefusal.Builder refusal = BatchRefusal.newBuilder();
    IntStream.range(from, to).forEach(i -> refusal.addLacking(KeyHash.of(key(i))));
    take(Frames.refusal(Objects.requireNonNull(nextBatch()).getSequence(), true, refusal.build()));
  }

  List<Batch> batches() {
    return wire.frames(FrameCase.BATCH).stream().map(PeerFrame::getBatch).toList();
  }

  /** Returns this node's reports on the current stream. */
  List<PositionReport> reports() {
    return wire.frames(FrameCase.POSITION_REPORT).stream()
        .map(PeerFrame::getPositionReport)
        .toList();
  }

  PositionReport lastReport() {
    List<PositionReport> reports = reports();
    return reports.get(reports.size() - 1);
  }

  /**
   * Lets two ticks pass, and returns the number that the peer is granted then, or {@link ChangeNumbers#NONE}. It asks for a report, so that the pacing cannot
   * hide progress. The request has no token and no new version, and so changes nothing else.
   */
  long granted() {
    passSeconds(1);
    int before = reports().size();
    take(
        PositionReport.newBuilder().setFunction("f").setVersion(reportVersion).setWantsReply(true));
    passSeconds(1);
    assertThat(reports()).as("the reply").hasSizeGreaterThan(before);
    return lastReport().hasDelivered()
        ? lastReport().getDelivered().getCovered()
        : ChangeNumbers.NONE;
  }

  private final class Effects implements Peer.Effects {
    @Override
    public void mark(String function, Feeds.Freshness freshness, Consumer<LogMark> marked) {
      long number = replicas.table.lastNumbers(function).ofChanges();
      LogMark mark = new LogMark(
          lastIndex, number, number, positions.all(function), positions.revision(function));
      mailbox.add(() -> {
        marked.accept(mark);
        peer.proceed(nowMs);
      });
    }

    @Override
    public void readDigests(Set<String> functions, Consumer<DigestTable> then) {
      mailbox.add(() -> then.accept(new DigestTable(replicas.table, functions, Prefixes.ALL)));
    }

    @Override
    public boolean hasExpired(Crdt<?> state) {
      return false;
    }

    @Override
    public void wakeAfter(long ms) {
      wakes.add(ms);
    }

    @Override
    public boolean isOnLoop() {
      return isOnLoop;
    }

    @Override
    public long steadyMs() {
      return nowMs;
    }

    @Override
    public boolean misses(NodeId node) {
      return missesOthers;
    }

    @Override
    public boolean isSaved() {
      return isSaved;
    }

    @Override
    public Fullness fullness() {
      return isFull ? Fullness.ALL : Fullness.NONE;
    }

    @Override
    public int receivers(String function) {
      return receivers;
    }

    @Override
    public void whenSafe(boolean isUnhurried, Consumer<Boolean> action) {
      action.accept(isSaved);
    }
  }

  /** The test gives the frames to the state machine itself. */
  private final class Ends implements StreamLink.Receiver {
    @Override
    public void frame(StreamLink from, PeerFrame frame, Runnable handled) {
      assertThat(frame.getFrameCase()).isEqualTo(FrameCase.GOODBYE);
    }

    @Override
    public void closed(StreamLink from, @Nullable Throwable cause) {
      ends.add(String.valueOf(cause));
    }
  }
}
