package io.miso.node.actor;

import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.PrimaryAssignment;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.object.ReadOnlyObjects;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Replication;
import io.miso.node.engine.table.SavedCopies;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionUses;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.FirstRound;
import io.miso.node.membership.PeerFinder;
import io.miso.node.primary.Primaries;
import io.miso.node.primary.Route;
import io.miso.node.recovery.History;
import io.miso.node.recovery.aside.SetAside;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.peer.CurrentReplication;
import io.miso.node.replication.peer.PeerReplication;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.peer.StreamedRows;
import io.miso.node.replication.position.Positions;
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
 * The components that a node's actors share. They are created before the actors start. If
 * the node takes a new id, only those for membership and replication are replaced. The clock, randomness, transport and finders are injected, so that the
 * simulator runs the same node.
 *
 * @param kept the node's identity and stored data
 * @param finding creates the finders, some of which announce the node id
 * @param before the functions that ran under the previous id, or that are held from an earlier
 *     start
 * @param limits the refusal counts, which continue under a new id
 * @param heap never reports full unless the heap is monitored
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
    CurrentReplication current,
    History history,
    StreamedRows rows,
    FirstRound firstRound,
    LimitCounts limits,
    HeapRoom heap,
    PeerEvents events,
    SetAside setAside) {

  /**
   * Creates the components of a node, with or without storage.
   *
   * @param limits the refusal counts, which may already be in use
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
    HeapRoom heap = new HeapRoom(limits.clientMemory());
    CrdtTable crdts = new CrdtTable(heap);
    Positions positions = new Positions(
        kept.durability(), kept.incarnation(), kept.births().given().last());
    History history = History.start(settings, kept.durability(), kept.births(), positions, agreed);
    Primaries primaries =
        primaries(settings, storage, storage.map(Storage::primaries).orElse(List.of()));
    history.restrain(primaries);
    PeerTable peers =
        remembered(new PeerTable(new Broadcasts(), positions, primaries), kept, storage);
    PeerReplication replication = new PeerReplication(directory, peers, settings.replication());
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
        replication,
        new CurrentReplication(replication),
        history,
        new StreamedRows(),
        new FirstRound(),
        limits,
        heap,
        new PeerEvents(),
        new SetAside(settings.exportDirectory(), agreed));
  }

  /**
   * Returns the components of the same node under a fresh id, with all its data.
   *
   * @param row the functions that run here
   */
  NodeAssembly underNewId(FunctionRow row) {
    Primaries primaries = primaries(settings, storage, primaries().close());
    NodeId fresh = new NodeId(random.nextLong(), random.nextLong());
    history.changeId(fresh);
    history.restrain(primaries);
    // Tombstones keep waiting for the known nodes. A disputed removal is learnt again from the
    // peers.
    FunctionTable known = directory.others().toBuilder()
        .clearHasSiteTombstones()
        .clearGone()
        .addAllGone(directory.view().certainMarks())
        .build();
    StoredNode next = new StoredNode(
        fresh,
        incarnation(),
        births(),
        durability(),
        known,
        directory.absentHours(),
        replication.table().some(kept.peers()),
        SavedCopies.none());
    FunctionDirectory members = directory(next, storage);
    PeerTable peers = remembered(replication.table().successor(primaries), next, storage);
    return new NodeAssembly(
        next,
        storage,
        settings,
        clock,
        random,
        transport,
        finding,
        finding.apply(fresh),
        row,
        uses,
        members,
        crdts,
        intervals,
        new PeerReplication(members, peers, settings.replication()),
        current,
        history,
        new StreamedRows(),
        FirstRound.afterIdChange(),
        limits,
        heap,
        events,
        setAside);
  }

  EngineScope engineScope(Replication replication, EngineScope.Observer observer) {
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
        new ReadOnlyObjects(transport::ownPermit),
        current::primaries,
        observer);
  }

  public Primaries primaries() {
    return replication.table().primaries();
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

  /**
   * Returns the functions that a starting node holds. Its first membership record must list them,
   * or peers would assume that it has no data.
   */
  private static FunctionRow held(StoredNode kept) {
    FunctionRow.Builder row = FunctionRow.newBuilder();
    kept.copies()
        .functions()
        .forEach(function ->
            row.addFunctions(FunctionEntry.newBuilder().setFunction(function).setHolds(true)));
    return row.build();
  }

  private static Primaries primaries(
      NodeSettings settings, Optional<Storage> storage, List<PrimaryAssignment> known) {
    Primaries primaries = new Primaries(
        settings.nodeName(),
        settings.functions().primaries(),
        known,
        assignments -> storage.ifPresent(disk -> disk.storePrimaries(assignments)));
    settings
        .failover()
        .functions()
        .forEach(
            function -> primaries.reserve(function, Route.Kind.WAITING, "this node is starting"));
    return primaries;
  }

  private static PeerTable remembered(PeerTable peers, StoredNode kept, Optional<Storage> storage) {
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
