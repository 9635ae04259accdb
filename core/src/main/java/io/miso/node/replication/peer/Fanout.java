package io.miso.node.replication.peer;

import static java.util.Objects.requireNonNull;

import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.Source;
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
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.position.Joined;
import io.miso.node.replication.position.Position;
import io.miso.node.replication.shipping.ReplicationLog;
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
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes changes once, and queues them for the peers and uplinks that need them (docs/adr/0047-sites.md). Thread-safe. */
final class Fanout {
  private final FunctionDirectory directory;
  private final PeerTable table;
  private final long batchBytes;
  private final long transactionBytes;

  Fanout(FunctionDirectory directory, PeerTable table, NodeSettings.Replication settings) {
    this.directory = directory;
    this.table = table;
    this.batchBytes = settings.batchBytes();
    this.transactionBytes = Outbox.Bounds.maxTransactionBytes(settings);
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

  /** Returns up to which number a node has this node's tombstones of a function. */
  long confirmedTombstones(NodeId node, String function) {
    return table.horizon(function, List.of(node));
  }

  ReplicationLog log() {
    return table.log;
  }

  /** Sends local changes to all peers and uplinks that replicate them. */
  void publish(List<LocalChange> changes) {
    byFunction(changes).forEach(this::publish);
  }

  private void publish(String function, List<LocalChange> changes) {
    if (directory.view().isOrdered(function)) {
      return;
    }
    List<LongConsumer> messages = new ArrayList<>();
    addForSite(function, changes, directory.view().interestedPeers(function), false, messages);
    byUplinks(function, changes)
        .forEach(group -> addForUplinks(function, group.changes(), group.uplinks(), messages));
    append(function, messages);
  }

  private void append(String function, List<LongConsumer> messages) {
    if (!messages.isEmpty()) {
      table.log.append(function, index -> messages.forEach(message -> message.accept(index)));
    }
  }

  /** Returns true if a node other than the origin replicates one of the functions with this node. */
  boolean hasOthers(Set<String> functions, PeerIdentity origin) {
    Connections connections = connections();
    for (String function : functions) {
      for (NodeId peer : directory.view().interestedPeers(function)) {
        if (!peer.equals(origin.id())) {
          return true;
        }
      }
      if (connections.hasUplinkFor(function)
          && others(function, origin).findAny().isPresent()) {
        return true;
      }
    }
    return false;
  }

  private Stream<NodeId> others(String function, @Nullable PeerIdentity origin) {
    Connections connections = connections();
    Stream<NodeId> uplinks = connections.hasUplinkFor(function)
        ? connections.uplinks().stream()
            .filter(uplink -> uplink.functions().contains(function))
            .map(UplinkState::node)
        : Stream.empty();
    return Stream.concat(directory.view().interestedPeers(function).stream(), uplinks)
        .filter(node -> origin == null || !node.equals(origin.id()));
  }

  /** Has a scan bring the other nodes joined changes whose keys are not known, and whose numbers are above the given one. */
  void leaveToScans(Set<String> functions, @Nullable PeerIdentity origin, long after) {
    for (String function : functions) {
      List<LongConsumer> messages = new ArrayList<>();
      Joined unknown =
          Joined.unknown(function, origin == null ? directory.view().self() : origin.id(), after);
      addDeferred(function, () -> unknown, others(function, origin), messages);
      append(function, messages);
    }
  }

  /**
   * Takes joined states, which changed local replicas and are on disk. The nodes that do not get them from their origin are sent them now, and for the others they
   * are deferred.
   *
   * @param origin null if no peer has sent them
   * @param after all the changes have higher numbers
   */
  void forward(
      @Nullable PeerIdentity origin,
      List<Source> sources,
      long after,
      Collection<LocalChange> joined) {
    byFunction(joined).forEach((function, changes) -> {
      if (origin == null) {
        publish(function, changes);
      } else {
        forward(
            function,
            origin,
            changes,
            some -> Joined.of(
                function, origin.id(), positionOf(function, origin, sources), after, some));
      }
    });
  }

  /**
   * Gives all nodes the results of joins with an expiry conflict, which are on disk. A node may have acknowledged an expired state and dropped it,
   * so no position shows that it has the result. That includes the origin. Fields of a map are sent now. A whole state is deferred, and compared first.
   *
   * @param after all the changes have higher numbers
   */
  void spreadExpiryConflicts(long after, Collection<LocalChange> conflicts) {
    List<LocalChange> states = new ArrayList<>();
    List<LocalChange> fields = new ArrayList<>();
    for (LocalChange each : conflicts) {
      // A tombstone is always sent whole.
      boolean isWhole = each.delta().versions().isWhole() || each.after().isTombstone();
      (isWhole ? states : fields).add(each);
    }
    publish(fields);
    byFunction(states).forEach((function, some) -> deferExpiryConflicts(function, after, some));
  }

  private void deferExpiryConflicts(String function, long after, List<LocalChange> conflicts) {
    Function<List<LocalChange>, Supplier<Joined>> unconfirmed =
        some -> () -> Joined.of(function, directory.view().self(), null, after, some);
    List<LongConsumer> messages = new ArrayList<>();
    addDeferred(
        function,
        unconfirmed.apply(conflicts),
        directory.view().interestedPeers(function).stream(),
        messages);
    for (Group group : byUplinks(function, conflicts)) {
      addDeferred(
          function,
          unconfirmed.apply(group.changes()),
          group.uplinks().stream().map(UplinkState::node),
          messages);
    }
    append(function, messages);
  }

  private static @Nullable Position positionOf(
      String function, PeerIdentity origin, List<Source> sources) {
    return sources.stream()
        .filter(source -> source.getFunction().isEmpty() || source.getFunction().equals(function))
        .map(source -> new Position(origin.incarnation(), source.getSent(), source.getCovered())
            .withNonce(origin.nonce()))
        .findFirst()
        .orElse(null);
  }

  private void forward(
      String function,
      PeerIdentity origin,
      List<LocalChange> changes,
      Function<List<LocalChange>, Joined> deferred) {
    Connections connections = connections();
    SiteLink from = origin.uplink();
    List<NodeId> interested = directory.view().interestedPeers(function);
    List<NodeId> peers = from != null
        ? interested
        : connections.missedBy(origin.id()).stream()
            .filter(peer -> interested.contains(peer)
                && connections.isRelay(origin.id(), peer, interested::contains))
            .toList();
    List<LocalChange> chained =
        peers.isEmpty() && !connections.hasUplinkFor(function) ? changes : chained(changes);
    List<LongConsumer> messages = new ArrayList<>();
    addForSite(function, chained, peers, from == null, messages);
    addDeferred(
        function,
        () -> deferred.apply(changes),
        interested.stream().filter(peer -> !peer.equals(origin.id()) && !peers.contains(peer)),
        messages);
    for (Group group : byUplinks(function, chained)) {
      Map<Boolean, List<UplinkState>> byRoute = group.uplinks().stream()
          .filter(uplink -> !uplink.node().equals(origin.id()))
          .collect(Collectors.partitioningBy(uplink -> from == null
              ? connections.isLinked(origin.id(), uplink.key())
              : uplink.key().equals(from.key())));
      addForUplinks(function, group.changes(), requireNonNull(byRoute.get(false)), messages);
      addDeferred(
          function,
          () -> deferred.apply(group.changes()),
          requireNonNull(byRoute.get(true)).stream().map(UplinkState::node),
          messages);
    }
    append(function, messages);
  }

  private void addDeferred(
      String function, Supplier<Joined> joined, Stream<NodeId> nodes, List<LongConsumer> messages) {
    List<NodeId> targets = nodes.filter(node -> table.isQueuing(node, function)).toList();
    if (!targets.isEmpty()) {
      Joined deferred = joined.get();
      messages.add(index -> targets.forEach(node -> table.defer(node, deferred)));
    }
  }

  /** Sends a peer's membership record to the nodes that it does not reach. They would otherwise wait for the next exchange of tables. */
  void forward(NodeId origin, FunctionTable row) {
    Connections connections = connections();
    mailboxes(connections.missedBy(origin), peer -> connections.isRelay(origin, peer, any -> true))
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
        long weight =
            LogRecord.weight(each.replica().key(), each.delta().state().weight());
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

  private void addForSite(
      String function,
      List<LocalChange> changes,
      List<NodeId> peers,
      boolean isRelayed,
      List<LongConsumer> messages) {
    assert changes.stream().allMatch(LocalChange::isOnDisk)
        : "a change of " + function + " is sent before it is on disk";
    addEntries(
        function,
        changes,
        peers,
        records -> LogWriter.write(function, records, batchBytes, transactionBytes),
        isRelayed,
        messages);
  }

  private void addForUplinks(
      String function,
      List<LocalChange> changes,
      List<UplinkState> uplinks,
      List<LongConsumer> messages) {
    long maxWeight = uplinks.stream()
        .mapToLong(uplink -> uplink.link().terms().batchBytes())
        .reduce(batchBytes, Math::min);
    addEntries(
        function,
        changes,
        uplinks.stream().map(UplinkState::node).toList(),
        records -> LogWriter.write(function, records, maxWeight),
        true,
        messages);
  }

  /** The changes whose keys match the same uplinks. */
  private record Group(List<UplinkState> uplinks, List<LocalChange> changes) {}

  private List<Group> byUplinks(String function, List<LocalChange> changes) {
    Connections connections = connections();
    if (!connections.hasUplinkFor(function)) {
      return List.of();
    }
    IdentityHashMap<List<UplinkState>, Group> known = new IdentityHashMap<>();
    List<Group> groups = new ArrayList<>();
    // The groups that have a change of the current transaction.
    Set<Group> inTransaction = Collections.newSetFromMap(new IdentityHashMap<>());
    for (LocalChange change : changes) {
      Group group =
          known.computeIfAbsent(connections.uplinksFor(change.replica().key()), uplinks -> {
            groups.add(new Group(
                uplinks.stream()
                    .filter(uplink -> uplink.functions().contains(function))
                    .toList(),
                new ArrayList<>()));
            return groups.get(groups.size() - 1);
          });
      if (!change.joinsPrevious()) {
        inTransaction.clear();
      }
      group.changes().add(change.joiningPrevious(!inTransaction.add(group)));
    }
    return groups;
  }

  private List<Mailbox<PeerCore.Command>> mailboxes(
      List<NodeId> nodes, Predicate<NodeId> isTarget) {
    List<Mailbox<PeerCore.Command>> mailboxes = new ArrayList<>(nodes.size());
    for (NodeId node : nodes) {
      Mailbox<PeerCore.Command> mailbox = isTarget.test(node) ? table.get(node) : null;
      if (mailbox != null) {
        mailboxes.add(mailbox);
      }
    }
    return mailboxes;
  }

  /** @param isRelayed true if other peers do not get these entries */
  private void addEntries(
      String function,
      List<LocalChange> changes,
      List<NodeId> nodes,
      Function<List<LogRecord>, List<LogEntry>> writer,
      boolean isRelayed,
      List<LongConsumer> messages) {
    List<Mailbox<PeerCore.Command>> targets =
        mailboxes(nodes, node -> table.isQueuing(node, function));
    if (targets.isEmpty()) {
      return;
    }
    List<LogRecord> records = new ArrayList<>(changes.size());
    changes.forEach(change -> records.add(toRecord(change)));
    List<LogEntry> entries = List.copyOf(writer.apply(records));
    if (!entries.isEmpty()) {
      messages.add(index ->
          targets.forEach(peer -> peer.tell(new PeerCore.Append(entries, index, isRelayed))));
    }
  }

  /** A deletion travels as the whole tombstone, because the peer may not have all the content that it removes. */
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
