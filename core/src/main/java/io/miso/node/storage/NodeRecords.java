package io.miso.node.storage;

import io.miso.grpc.replication.v1.FunctionState;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.grpc.replication.v1.PrimaryAssignment;
import io.miso.grpc.replication.v1.StoredTriggers;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.storage.v1.AbsentNode;
import io.miso.grpc.storage.v1.EarlierLife;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.grpc.storage.v1.StoredHistory;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import io.miso.node.storage.format.Head;
import io.miso.node.storage.format.Metadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Assembles the node's own records from its lives and from its knowledge of other nodes. */
final class NodeRecords {
  private final long incarnation;
  private final long writersFrom;
  private final EarlierSessions sessions;

  /** Counts the changes to the suppliers' results and to the sessions. */
  private final AtomicInteger revision = new AtomicInteger();

  private final Map<String, FunctionState> redisParameters = new ConcurrentSkipListMap<>();
  private volatile Supplier<FunctionTable> functions;
  private volatile Supplier<Map<NodeId, Integer>> absentHours;
  private volatile Supplier<KnownNodes> peers;
  private volatile List<PrimaryAssignment> primaries;
  private volatile Supplier<StoredHistory> history;
  private volatile StoredVoter voter;
  private volatile StoredTriggers triggers;
  private volatile boolean incomplete;
  private volatile boolean isStopped;

  // The records change rarely, so the thread that commits builds them only then.
  private NodeRecord node;
  private FunctionTable table;
  private int builtRevision = -1;
  private List<LifeStorage> builtLives = List.of();
  private @Nullable NodeId builtWriter;

  NodeRecords(Metadata stored, long incarnation, EarlierSessions sessions) {
    this.incarnation = incarnation;
    this.writersFrom = stored.head().writersFrom();
    this.incomplete = stored.head().incomplete();
    this.sessions = sessions;
    this.node = stored.node();
    this.table = stored.functions();
    this.functions = stored::functions;
    this.absentHours = () -> absentHours(stored.node());
    this.peers = stored.node()::getPeers;
    this.primaries = stored.node().getPrimariesList();
    this.voter = stored.node().getVoter();
    this.triggers = stored.node().getTriggers();
    StoredHistory before = historyOf(stored);
    this.history = () -> before;
    stored.node().getRedisParametersList().forEach(this::setRedisParameters);
  }

  /** Adds to the stored history whether its last start ended with an orderly stop. */
  private static StoredHistory historyOf(Metadata stored) {
    StoredHistory.Builder history = stored.node().getHistory().toBuilder();
    int starts = history.getOwn().getStartsCount();
    if (stored.node().getStopped()
        && starts > 0
        && history.getOwn().getStarts(starts - 1).getIncarnation()
            == stored.node().getIncarnation()) {
      history
          .getOwnBuilder()
          .getStartsBuilder(starts - 1)
          .setLastGeneration(stored.head().births());
    }
    return history.build();
  }

  StoredHistory history() {
    return history.get();
  }

  void setHistory(Supplier<StoredHistory> source) {
    history = source;
  }

  StoredVoter voter() {
    return voter;
  }

  void setVoter(StoredVoter state) {
    voter = state;
  }

  StoredTriggers triggers() {
    return triggers;
  }

  void setTriggers(StoredTriggers state) {
    triggers = state;
  }

  void setStopped() {
    isStopped = true;
  }

  static Map<NodeId, Integer> absentHours(NodeRecord node) {
    Map<NodeId, Integer> hours = new HashMap<>();
    node.getAbsentList().forEach(each -> hours.put(NodeId.of(each.getNodeId()), each.getHours()));
    return hours;
  }

  void setMembership(Supplier<FunctionTable> others, Supplier<Map<NodeId, Integer>> hours) {
    functions = others;
    absentHours = hours;
    changed();
  }

  void setPeers(Supplier<KnownNodes> known) {
    peers = known;
    changed();
  }

  List<PrimaryAssignment> primaries() {
    return primaries;
  }

  void setPrimaries(List<PrimaryAssignment> assignments) {
    primaries = assignments;
  }

  List<FunctionState> redisParameters() {
    return List.copyOf(redisParameters.values());
  }

  /** Returns true if the function had other parameters. */
  boolean setRedisParameters(FunctionState state) {
    return state.getParametersCount() == 0
        ? redisParameters.remove(state.getFunction()) != null
        : !state.equals(redisParameters.put(state.getFunction(), state));
  }

  void changed() {
    revision.incrementAndGet();
  }

  long writersFrom() {
    return writersFrom;
  }

  boolean isIncomplete() {
    return incomplete;
  }

  void setComplete() {
    incomplete = false;
  }

  /**
   * Returns the records as they are now. Only the thread that commits calls this.
   *
   * @param lives the present life is the last
   */
  Metadata current(List<LifeStorage> lives, long commit, long firstEntry, long nextEntry) {
    LifeStorage present = lives.get(lives.size() - 1);
    Births.Given given = present.births.given();
    int latestRevision = revision.get();
    if (latestRevision != builtRevision
        || !lives.equals(builtLives)
        || !given.node().equals(builtWriter)) {
      node = nodeRecord(lives, given.node());
      table = functions.get();
      builtRevision = latestRevision;
      builtLives = lives;
      builtWriter = given.node();
    }
    return new Metadata(
        new Head(
            commit, firstEntry, nextEntry, given.last(), present.stamp(), writersFrom, incomplete),
        node,
        table);
  }

  private NodeRecord nodeRecord(List<LifeStorage> lives, NodeId id) {
    NodeRecord.Builder record = NodeRecord.newBuilder()
        .setFormat(Metadata.FORMAT)
        .setNodeId(id.toBytes())
        .setIncarnation(incarnation)
        .setLife(lives.get(lives.size() - 1).number)
        .setPositions(lives.get(lives.size() - 1).positions())
        .setHistory(history.get())
        .setStopped(isStopped)
        .addAllPrimaries(primaries)
        .addAllRedisParameters(redisParameters.values())
        .setPeers(peers.get());
    for (LifeStorage earlier : lives.subList(0, lives.size() - 1)) {
      record.addEarlier(
          EarlierLife.newBuilder().setLife(earlier.number).setNodeId(earlier.node.toBytes()));
    }
    new TreeMap<>(absentHours.get())
        .forEach((absent, hours) ->
            record.addAbsent(AbsentNode.newBuilder().setNodeId(absent.toBytes()).setHours(hours)));
    if (voter.hasSelf()) {
      record.setVoter(voter);
    }
    if (triggers.getDefinitionsCount() > 0) {
      record.setTriggers(triggers);
    }
    sessions.into(record);
    return record.build();
  }
}
