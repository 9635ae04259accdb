package io.miso.node.actor;

import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.engine.EngineScope;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionUses;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.FirstRound;
import io.miso.node.membership.PeerFinder;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.peer.PeerReplication;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.peer.StreamedRows;
import io.miso.node.replication.stream.PeerTransport;
import io.miso.node.runtime.AgreedClock;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.Storage;
import io.miso.node.storage.StoredNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The parts of a node that its actors share, made once before they start; anew where the node takes another id. Time, randomness, the network
 * and the ways to find peers come from outside, so that the simulator runs the same node.
 *
 * @param kept who the node is, and what it has from before
 * @param finding makes the ways to find peers, some of which tell the id
 * @param before what ran here under the id before this one, or what is held here from an earlier start
 * @param limits count on where the node takes another id
 * @param heap never full where nobody watches the heap
 */
public record NodeAssembly(
    StoredNode kept,
    Optional<Storage> storage,
    NodeSettings settings,
    NodeClock clock,
    RandomGenerator random,
    PeerTransport transport,
    Function<NodeId, List<PeerFinder>> finding,
    List<PeerFinder> finders,
    FunctionRow before,
    FunctionUses uses,
    FunctionDirectory directory,
    CrdtTable crdts,
    ReplicationIntervals intervals,
    PeerReplication replication,
    StreamedRows rows,
    FirstRound firstRound,
    LimitCounts limits,
    HeapRoom heap,
    PeerEvents events) {

  /**
   * A node that keeps nothing, or starts from what it kept.
   *
   * @param limits that have been counted since before
   */
  public static NodeAssembly of(
      StoredNode kept,
      Optional<Storage> storage,
      NodeSettings settings,
      NodeClock clock,
      RandomGenerator random,
      PeerTransport transport,
      Function<NodeId, List<PeerFinder>> finding,
      LimitCounts limits) {
    NodeClock agreed = new AgreedClock(clock, settings.limits().clockSkew());
    FunctionDirectory directory = directory(kept, storage);
    CrdtTable crdts = new CrdtTable();
    PeerTable peers = peers(kept, storage, new Broadcasts());
    return new NodeAssembly(
        kept,
        storage,
        settings,
        agreed,
        random,
        transport,
        finding,
        finding.apply(kept.id()),
        held(kept),
        new FunctionUses(agreed, settings.limits().functions()),
        directory,
        crdts,
        new ReplicationIntervals(settings, limits),
        new PeerReplication(directory, peers, crdts, settings.replication()),
        new StreamedRows(),
        new FirstRound(),
        limits,
        new HeapRoom(),
        new PeerEvents());
  }

  /**
   * The same node under a fresh id: it holds nothing and knows nobody. Leases and intervals go on.
   *
   * @param row what runs here
   */
  NodeAssembly startedOver(FunctionRow row) {
    NodeId fresh = new NodeId(random.nextLong(), random.nextLong());
    StoredNode next =
        storage.map(disk -> disk.startOver(fresh)).orElseGet(() -> StoredNode.inMemory(fresh));
    FunctionDirectory unknown = directory(next, storage);
    CrdtTable none = new CrdtTable();
    return new NodeAssembly(
        next,
        storage,
        settings,
        clock,
        random,
        transport,
        finding,
        finding.apply(fresh),
        running(row),
        uses,
        unknown,
        none,
        intervals,
        new PeerReplication(
            unknown,
            peers(next, storage, replication.table().broadcasts()),
            none,
            settings.replication()),
        new StreamedRows(),
        new FirstRound(),
        limits,
        heap,
        events);
  }

  EngineScope engineScope() {
    return EngineScope.of(
        settings,
        births(),
        clock,
        crdts,
        intervals,
        replication,
        durability(),
        limits,
        heap,
        EngineScope.Observer.NOBODY);
  }

  public NodeId id() {
    return kept.id();
  }

  public long incarnation() {
    return kept.incarnation();
  }

  Births births() {
    return kept.births();
  }

  public Durability durability() {
    return kept.durability();
  }

  /** What a node holds that starts: its first row says so, or others would take it for one that has nothing. */
  private static FunctionRow held(StoredNode kept) {
    FunctionRow.Builder row = FunctionRow.newBuilder();
    kept.copies()
        .functions()
        .forEach(function ->
            row.addFunctions(FunctionEntry.newBuilder().setFunction(function).setHolds(true)));
    return row.build();
  }

  private static FunctionRow running(FunctionRow before) {
    FunctionRow.Builder row = before.toBuilder();
    row.getFunctionsBuilderList().forEach(FunctionEntry.Builder::clearHolds);
    return row.build();
  }

  private static PeerTable peers(
      StoredNode kept, Optional<Storage> storage, Broadcasts broadcasts) {
    PeerTable peers = new PeerTable(broadcasts);
    storage.ifPresent(disk -> disk.met(() -> peers.some(kept.peers())));
    return peers;
  }

  private static FunctionDirectory directory(StoredNode kept, Optional<Storage> storage) {
    FunctionDirectory directory = new FunctionDirectory(
        kept.id(), kept.known(), kept.absentHours(), () -> storage.ifPresent(Storage::knowsMore));
    storage.ifPresent(disk -> disk.knows(directory::others, directory::absentHours));
    return directory;
  }
}
