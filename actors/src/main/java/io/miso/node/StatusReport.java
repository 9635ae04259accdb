package io.miso.node;

import com.google.protobuf.ByteString;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.HeapStatus;
import io.miso.grpc.node.v1.LimitStatus;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.PeerPosition;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.SecurityStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.StorageStatus;
import io.miso.grpc.node.v1.VotersStatus;
import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.NodeAddress;
import io.miso.node.actor.Life;
import io.miso.node.actor.Lives;
import io.miso.node.actor.NodeAssembly;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.heap.Shortage;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the node's status: its identity, peers, data and traffic. */
public final class StatusReport {
  private final Lives lives;
  private final String address;
  private final Supplier<SecurityStatus> security;
  private final long startedMs;

  public StatusReport(Lives lives, String address, Supplier<SecurityStatus> security) {
    this.security = security;
    this.lives = lives;
    this.address = address;
    this.startedMs = lives.clock().steadyMillis();
  }

  CompletionStage<StatusResponse> report(long operations) {
    Life life = lives.current();
    NodeAssembly node = life.node();
    CompletableFuture<List<PeerStatus>> reply = new CompletableFuture<>();
    CompletableFuture<Optional<VotersStatus>> voters = new CompletableFuture<>();
    life.peers().tell(peers -> {
      voters.complete(peers.arbiter().status());
      peers.status(reply);
    });
    CompletableFuture<List<PeerStatus>> uplinks = new CompletableFuture<>();
    life.peers().tell(peers -> peers.uplinkStatus(uplinks));
    return reply
        .thenCombine(uplinks, (statuses, links) -> {
          long uptimeMs = node.clock().steadyMillis() - startedMs;
          return withSite(node, links)
              .setNode(NodeLabel.newBuilder()
                  .setNodeId(node.id().hex())
                  .setName(node.settings().nodeName())
                  .setAddress(address))
              .setIncarnation(node.incarnation())
              .setCluster(node.settings().clusterName())
              .setUptimeMs(uptimeMs)
              .addAllFunctions(functions(node))
              .addAllPrimaries(node.primaries().status())
              .addAllTriggers(lives.triggers().status())
              .addAllPeers(withAbsentHolders(node, statuses, uptimeMs))
              .setOperations(operations)
              .addAllLimits(limits(node))
              .setStorage(storage(node))
              .setSetAside(node.setAside().status())
              .addAllReviews(node.setAside().reviews())
              .setHeap(heap(node.heap().seen()))
              .setSecurity(security.get());
        })
        .thenCombine(voters, (status, known) -> {
          known.ifPresent(status::setVoters);
          return status.build();
        });
  }

  /** Adds the nodes that may lack changes or tombstones, and that have had no stream since this node started. */
  private static List<PeerStatus> withAbsentHolders(
      NodeAssembly node, List<PeerStatus> statuses, long uptimeMs) {
    Set<String> listed =
        statuses.stream().map(peer -> peer.getNode().getNodeId()).collect(Collectors.toSet());
    FunctionView view = node.directory().view();
    Map<NodeId, PeerStatus.Builder> absent = new TreeMap<>();
    for (String function : new TreeSet<>(node.crdts().functions())) {
      boolean hasTombstones =
          node.crdts().lastNumbers(function).ofTombstones() != ChangeNumbers.NONE;
      List<NodeId> interested = view.interestedPeers(function);
      for (NodeId holder : hasTombstones ? view.holdingPeers(function) : interested) {
        if (!listed.contains(holder.hex())
            && !node.replication().confirmsThroughRelay(holder, function)) {
          PeerStatus.Builder peer = absent.computeIfAbsent(
              holder,
              id -> PeerStatus.newBuilder()
                  .setNode(storedLabel(node, id, view))
                  .setReachability(PeerStatus.Reachability.UNREACHABLE)
                  .setSilentMs(uptimeMs));
          boolean isInterested = interested.contains(holder);
          peer.addPositions(PeerPosition.newBuilder()
              .setFunction(function)
              .setScans(isInterested)
              .setHoldsTombstones(hasTombstones));
          if (isInterested) {
            peer.setUnacknowledged(peer.getUnacknowledged() + node.crdts().count(function))
                .setUnacknowledgedIsBound(true);
          }
        }
      }
    }
    return Stream.concat(
            statuses.stream().map(peer -> withRelayedConfirmations(node, peer)),
            absent.values().stream().map(PeerStatus.Builder::build))
        .toList();
  }

  /** A peer's own position does not show the tombstones that it confirms through a relay. */
  private static PeerStatus withRelayedConfirmations(NodeAssembly node, PeerStatus peer) {
    NodeId id = NodeId.of(ByteString.fromHex(peer.getNode().getNodeId()));
    PeerStatus.Builder corrected = peer.toBuilder().clearPositions();
    for (PeerPosition position : peer.getPositionsList()) {
      if (!node.replication().confirmsThroughRelay(id, position.getFunction())) {
        corrected.addPositions(position);
      } else if (position.getCommitsBehind() > 0) {
        corrected.addPositions(position.toBuilder().clearHoldsTombstones());
      }
    }
    return corrected.build();
  }

  /** The disk has the names and addresses of only some peers. The id stands in for a missing name. */
  private static NodeLabel storedLabel(NodeAssembly node, NodeId peer, FunctionView view) {
    FunctionRow row = view.row(peer);
    NodeLabel.Builder label = NodeLabel.newBuilder()
        .setNodeId(peer.hex())
        .setName(row == null || row.getName().isEmpty() ? peer.hex() : row.getName());
    for (NodeAddress stored : node.kept().peers().getNodesList()) {
      if (stored.getNodeId().equals(peer.toBytes())) {
        label.setAddress(new NodeSettings.Seed(stored.getHost(), stored.getPort()).toString());
        if (!stored.getDurableName().isEmpty()) {
          label.setName(stored.getDurableName());
        }
      }
    }
    return label.build();
  }

  private StatusResponse.Builder withSite(NodeAssembly node, List<PeerStatus> links) {
    StatusResponse.Builder status = StatusResponse.newBuilder();
    new SiteReport(node, links, node.clock().steadyMillis() - startedMs)
        .build()
        .ifPresent(status::setSite);
    return status;
  }

  private static HeapStatus heap(HeapRoom.Seen seen) {
    // Until the old generation is first collected, its current usage is the best estimate.
    long live = seen.use().live() > 0 ? seen.use().live() : seen.use().used();
    return HeapStatus.newBuilder()
        .setLiveBytes(live)
        .setMostBytes(seen.use().most())
        .setFull(seen.isFull())
        .build();
  }

  private static StorageStatus storage(NodeAssembly node) {
    NodeSettings.Storage settings = node.settings().storage();
    Storage.Damage damage = node.storage().map(Storage::damage).orElse(Storage.Damage.NONE);
    return StorageStatus.newBuilder()
        .setMode(settings.mode().name().toLowerCase(Locale.ROOT))
        .setDirectory(settings.directory().toString())
        .setFault(node.storage().flatMap(Storage::fault).orElse(""))
        .setDamagedCrdts(damage.replicas())
        .addAllDamaged(damage.examples().stream().map(CrdtKey::toString).toList())
        .setIncomplete(damage.incomplete())
        .build();
  }

  private static List<LimitStatus> limits(NodeAssembly node) {
    List<LimitStatus> limits = new ArrayList<>();
    node.limits()
        .forEach((limit, refused) -> limits.add(LimitStatus.newBuilder()
            .setSetting(limit.setting())
            .setRefused(refused)
            .build()));
    return limits;
  }

  private static List<FunctionStatus> functions(NodeAssembly node) {
    FunctionView view = node.directory().view();
    Set<String> names = new TreeSet<>(node.crdts().functions());
    names.addAll(view.wantedBy(node.id()));
    names.remove(ObjectKey.TRIGGER_FUNCTION);
    return names.stream().map(name -> function(node, name, view)).toList();
  }

  private static FunctionStatus function(NodeAssembly node, String name, FunctionView view) {
    FunctionEntry here = view.here(name);
    Shortage shortage = node.heap().functions().shortage(name);
    return FunctionStatus.newBuilder()
        .setFunction(name)
        .setInterested(here.getRuns())
        .setKeeps(!here.getRuns() && here.getKeeps())
        .setCatchingUp(view.wantsHere(name) && node.replication().isCatchingUp(name))
        .setPartial(node.replication().isPartial(name))
        .setInstances(here.getInstancesCount())
        .setCrdts(node.crdts().count(name))
        .setHeapBytes(node.crdts().heapBytes(name))
        .setDiskBytes(
            node.storage().map(storage -> storage.sizes().bytesOf(name)).orElse(0L))
        .setQuotaBytes(node.settings().storage().quotas().getOrDefault(name, 0L))
        .setFull(shortage == null ? "" : shortage.name().toLowerCase(Locale.ROOT))
        .addAllInterestedPeers(
            view.interestedPeers(name).stream().map(peer -> label(node, peer)).toList())
        .build();
  }

  private static String label(NodeAssembly node, NodeId peer) {
    var identity = node.replication().table().identity(peer);
    if (identity != null) {
      return identity.name();
    }
    FunctionRow row = node.directory().view().row(peer);
    return row == null || row.getName().isEmpty() ? peer.hex() : row.getName();
  }
}
