package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.UplinkState;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.log.LogWriter;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.runtime.Mailbox;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteLink;
import io.miso.node.site.UplinkTerms;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Encodes changes once, and queues them for the peers and uplinks that need them (docs/adr/0047-sites.md). Thread-safe. */
final class Fanout {
  private final FunctionDirectory directory;
  private final PeerTable table;
  private final long maxEntryWeight;

  Fanout(FunctionDirectory directory, PeerTable table, NodeSettings.Replication settings) {
    this.directory = directory;
    this.table = table;
    this.maxEntryWeight = Math.min(settings.batchBytes(), LogEntry.MAX_ATOMIC_WEIGHT);
  }

  private Connections connections() {
    return directory.topology().connections();
  }

  /** Returns false if a local change of the function would go nowhere. */
  boolean hasTargets(String function) {
    return !directory.view().interestedPeers(function).isEmpty()
        || connections().hasUplinkFor(function);
  }

  /** Returns false if a local change of the function would enter no queue. */
  boolean isQueuing(String function) {
    for (NodeId peer : directory.view().interestedPeers(function)) {
      if (table.isQueuing(peer, function)) {
        return true;
      }
    }
    Connections connections = connections();
    return connections.hasUplinkFor(function)
        && connections.uplinks().stream()
            .anyMatch(uplink ->
                uplink.functions().contains(function) && table.isQueuing(uplink.node(), function));
  }

  /** Sends local changes to all peers and uplinks that replicate them. */
  void publish(List<LocalChange> changes) {
    byFunction(changes)
        .forEach((function, some) ->
            send(function, some, directory.view().interestedPeers(function), uplink -> true));
  }

  /** Returns false if no state from this peer has to be forwarded now. */
  boolean forwardsFrom(PeerIdentity origin) {
    Connections connections = connections();
    return !connections.uplinks().isEmpty()
        || !connections.missedBy(origin.id()).isEmpty();
  }

  /** Sends a peer's states, which changed local replicas and are on disk, to the nodes that do not get them from that peer. */
  void forward(PeerIdentity origin, Collection<LocalChange> joined) {
    Connections connections = connections();
    SiteLink from = origin.uplink();
    Predicate<UplinkState> needsThem = from == null
        ? uplink -> !connections.isLinked(origin.id(), uplink.key())
        : uplink -> !uplink.key().equals(from.key());
    byFunction(joined).forEach((function, some) -> {
      List<NodeId> interested = directory.view().interestedPeers(function);
      List<NodeId> peers = from != null
          ? interested
          : connections.missedBy(origin.id()).stream()
              .filter(peer -> interested.contains(peer)
                  && connections.isRelay(origin.id(), peer, interested::contains))
              .toList();
      if (!peers.isEmpty() || connections.hasUplinkFor(function)) {
        send(function, chained(some), peers, needsThem);
      }
    });
  }

  /** Sends a peer's membership record to the nodes that it does not reach. They would otherwise wait for the next exchange of tables. */
  void forward(NodeId origin, FunctionTable row) {
    Connections connections = connections();
    mailboxes(connections.missedBy(origin).stream()
            .filter(peer -> connections.isRelay(origin, peer, any -> true)))
        .forEach(peer -> peer.tell(new PeerCore.Tell(Frames.table(row.toBuilder()))));
  }

  /** A frame does not say which states one transaction wrote, so those of each object stay together, as far as the smallest batch allows. */
  private static List<LocalChange> chained(List<LocalChange> joined) {
    Map<ObjectKey, List<LocalChange>> byObject = new LinkedHashMap<>();
    for (LocalChange each : joined) {
      byObject
          .computeIfAbsent(each.replica().key().object(), same -> new ArrayList<>(1))
          .add(each);
    }
    List<LocalChange> chained = new ArrayList<>(joined.size());
    for (List<LocalChange> ofObject : byObject.values()) {
      long room = 0;
      for (LocalChange each : ofObject) {
        long weight = LogRecord.weight(each.replica().key(), each.delta().state());
        chained.add(each.joiningPrevious(weight <= room));
        room = (weight <= room ? room : UplinkTerms.MIN_BATCH_BYTES) - weight;
      }
    }
    return chained;
  }

  private static Map<String, List<LocalChange>> byFunction(Collection<LocalChange> changes) {
    Map<String, List<LocalChange>> byFunction = new LinkedHashMap<>();
    for (LocalChange change : changes) {
      byFunction
          .computeIfAbsent(change.replica().key().object().function(), same -> new ArrayList<>())
          .add(change);
    }
    return byFunction;
  }

  private void send(
      String function,
      List<LocalChange> changes,
      List<NodeId> peers,
      Predicate<UplinkState> needsThem) {
    assert changes.stream().allMatch(LocalChange::isOnDisk)
        : "a change of " + function + " is sent before it is on disk";
    queue(function, changes, peers.stream(), maxEntryWeight);
    Connections connections = connections();
    if (!connections.hasUplinkFor(function)) {
      return;
    }
    for (Group group : byUplinks(changes, connections)) {
      List<UplinkState> uplinks = group.uplinks().stream()
          .filter(uplink -> uplink.functions().contains(function) && needsThem.test(uplink))
          .toList();
      long maxWeight = uplinks.stream()
          .mapToLong(uplink -> uplink.link().terms().batchBytes())
          .reduce(maxEntryWeight, Math::min);
      queue(function, group.changes(), uplinks.stream().map(UplinkState::node), maxWeight);
    }
  }

  /** The changes whose objects match the same uplinks. */
  private record Group(List<UplinkState> uplinks, List<LocalChange> changes) {}

  private static List<Group> byUplinks(List<LocalChange> changes, Connections connections) {
    IdentityHashMap<List<UplinkState>, Group> known = new IdentityHashMap<>();
    List<Group> groups = new ArrayList<>();
    // The groups that have a change of the current transaction.
    Set<Group> inTransaction = Collections.newSetFromMap(new IdentityHashMap<>());
    for (LocalChange change : changes) {
      Group group = known.computeIfAbsent(
          connections.uplinksFor(change.replica().key().object().objectId()), uplinks -> {
            groups.add(new Group(uplinks, new ArrayList<>()));
            return groups.get(groups.size() - 1);
          });
      if (!change.joinsPrevious()) {
        inTransaction.clear();
      }
      group.changes().add(change.joiningPrevious(!inTransaction.add(group)));
    }
    return groups;
  }

  private List<Mailbox<PeerCore.Command>> mailboxes(Stream<NodeId> nodes) {
    return nodes.map(table::get).filter(Objects::nonNull).toList();
  }

  private void queue(
      String function, List<LocalChange> changes, Stream<NodeId> nodes, long maxWeight) {
    List<Mailbox<PeerCore.Command>> targets =
        mailboxes(nodes.filter(node -> table.isQueuing(node, function)));
    if (targets.isEmpty()) {
      return;
    }
    List<LogRecord> records = new ArrayList<>(changes.size());
    changes.forEach(change -> records.add(toRecord(change)));
    List<LogEntry> entries = new ArrayList<>();
    Runnable flush = () -> {
      if (!entries.isEmpty()) {
        PeerCore.Append append = new PeerCore.Append(List.copyOf(entries));
        targets.forEach(peer -> peer.tell(append));
        entries.clear();
      }
    };
    LogWriter.write(function, records, maxWeight, entries::add, deltas -> {
      flush.run();
      targets.forEach(peer -> peer.tell(new PeerCore.Enqueue(deltas)));
    });
    flush.run();
  }

  /** A deletion travels as the whole tombstone, because its acknowledgement must prove that the peer has all of it. */
  private static LogRecord toRecord(LocalChange change) {
    CrdtHandle replica = change.replica();
    replica.share();
    Published saved = change.after();
    if (!saved.isTombstone() || saved.state().isEmpty()) {
      return new LogRecord(
          replica.key(), LogRecord.Kind.DELTA, change.delta(), change.joinsPrevious());
    }
    Delta whole =
        new Delta(saved.state(), change.delta().sinceMs(), Versions.upTo(saved.version()));
    return new LogRecord(replica.key(), LogRecord.Kind.TOMBSTONE, whole, change.joinsPrevious());
  }
}
