package io.miso.node.recovery;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.Introduction;
import io.miso.grpc.replication.v1.StartMark;
import io.miso.grpc.storage.v1.AbandonedHistory;
import io.miso.grpc.storage.v1.Delivery;
import io.miso.grpc.storage.v1.NeighbourHistory;
import io.miso.grpc.storage.v1.OwnStart;
import io.miso.grpc.storage.v1.StoredHistory;
import io.miso.node.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The latest starts of the nodes that this one has been connected to, and how much they have acknowledged. Losing an entry loses no data. Thread-safe. */
final class Neighbours {
  /** The limit for nodes and for deliveries. Beyond it, the oldest entry is dropped. */
  private static final int MAX_ENTRIES = 4_000;

  /** The limit for a peer or a parent. A hub has too many children to keep as many for each. */
  static final int MAX_STARTS = 100;

  /** The limit for all abandoned histories. Beyond it, the oldest is dropped. */
  private static final int MAX_ABANDONED_BYTES = 64 * 1024;

  private static final int MAX_REMOVED_PARENTS = 100;

  private record Recipient(String function, ByteString node, long scope) {}

  private final Map<ByteString, NeighbourHistory> histories = new LinkedHashMap<>();
  private final Map<Recipient, Delivery> deliveries = new LinkedHashMap<>();
  private final List<AbandonedHistory> abandoned = new ArrayList<>();
  private final Set<ByteString> removedParents = new LinkedHashSet<>();

  Neighbours(StoredHistory stored) {
    abandoned.addAll(stored.getAbandonedList());
    removedParents.addAll(stored.getRemovedParentsList());
    List<OwnStart> starts = stored.getOwn().getStartsList();
    long lastStart = starts.isEmpty() ? 0 : starts.get(starts.size() - 1).getIncarnation();
    // An earlier release did not store when it checked a node.
    stored
        .getNeighboursList()
        .forEach(each -> histories.put(
            each.getNodeId(),
            each.getCheckedIn() == 0 ? each.toBuilder().setCheckedIn(lastStart).build() : each));
    stored.getDeliveriesList().forEach(this::delivered);
  }

  synchronized StoredHistory.Builder encode() {
    return StoredHistory.newBuilder()
        .addAllNeighbours(histories.values())
        .addAllAbandoned(abandoned)
        .addAllRemovedParents(removedParents)
        .addAllDeliveries(deliveries.values());
  }

  synchronized List<StartMark> starts(NodeId node) {
    return histories
        .getOrDefault(node.toBytes(), NeighbourHistory.getDefaultInstance())
        .getStartsList();
  }

  /**
   * Records a complete history check, and the node's latest starts after the known ones that lead to them.
   *
   * @param incarnation this node's
   */
  synchronized void checked(NodeId node, Introduction theirs, int maxStarts, long incarnation) {
    NeighbourHistory known =
        histories.getOrDefault(node.toBytes(), NeighbourHistory.getDefaultInstance());
    List<StartMark> all = new ArrayList<>(known
        .getStartsList()
        .subList(0, Math.max(0, known.getStartsList().indexOf(theirs.getStarts(0)))));
    all.addAll(theirs.getStartsList());
    List<StartMark> starts = all.subList(Math.max(0, all.size() - maxStarts), all.size());
    NeighbourHistory.Builder next = NeighbourHistory.newBuilder()
        .setNodeId(node.toBytes())
        .addAllStarts(starts)
        .setCheckedIn(incarnation)
        .addAllFormerIds(theirs.getFormerIdsList());
    if (starts.equals(known.getStartsList())) {
      if (known.hasSuccessor()) {
        next.setSuccessor(known.getSuccessor());
      }
      // The entry keeps its place, because moving it would rewrite all later ones on disk.
      histories.put(node.toBytes(), next.build());
    } else {
      putLast(histories, node.toBytes(), next.build());
    }
    forgetRemoval(node);
  }

  synchronized void forgetRemoval(NodeId node) {
    removedParents.remove(node.toBytes());
  }

  /** Returns true if a node has completed a history check with this one in an incarnation or later. */
  synchronized boolean wasCheckedSince(NodeId node, long incarnation) {
    NeighbourHistory known = histories.get(node.toBytes());
    return known != null && known.getCheckedIn() >= incarnation;
  }

  /** Returns the nodes that have introduced an id as a former one. */
  synchronized List<NodeId> successors(NodeId former) {
    ByteString id = former.toBytes();
    return histories.values().stream()
        .filter(each -> each.getFormerIdsList().contains(id))
        .map(each -> NodeId.of(each.getNodeId()))
        .toList();
  }

  /** Notes nodes that the parent site has removed. Returns false if all were known. */
  synchronized boolean addRemoved(List<ByteString> parents) {
    boolean isNews = removedParents.addAll(parents.stream()
        .filter(id -> id.size() == Responder.NODE_ID_BYTES)
        .limit(MAX_REMOVED_PARENTS)
        .toList());
    while (removedParents.size() > MAX_REMOVED_PARENTS) {
      removedParents.remove(removedParents.iterator().next());
    }
    return isNews;
  }

  /** Returns true if the parent site has removed a node since its latest history check with this one. That site may have forgotten it. */
  synchronized boolean wasRemoved(NodeId node) {
    return removedParents.contains(node.toBytes());
  }

  /** Returns true if the last of a node's starts directly follows the latest known one, and no other start has claimed that. */
  synchronized boolean confirm(NodeId node, List<StartMark> starts) {
    NeighbourHistory known = histories.get(node.toBytes());
    if (known == null || starts.size() < 2) {
      return false;
    }
    StartMark claimant = starts.get(starts.size() - 1);
    boolean isSuccessor =
        known.getStarts(known.getStartsCount() - 1).equals(starts.get(starts.size() - 2))
            && (!known.hasSuccessor() || known.getSuccessor().equals(claimant));
    if (isSuccessor) {
      histories.put(node.toBytes(), known.toBuilder().setSuccessor(claimant).build());
    }
    return isSuccessor;
  }

  synchronized void addAbandoned(AbandonedHistory history) {
    abandoned.add(history);
    long bytes =
        abandoned.stream().mapToLong(AbandonedHistory::getSerializedSize).sum();
    while (bytes > MAX_ABANDONED_BYTES) {
      bytes -= abandoned.remove(0).getSerializedSize();
    }
  }

  synchronized List<AbandonedHistory> abandoned(NodeId node) {
    ByteString id = node.toBytes();
    return abandoned.stream()
        .filter(each -> each.getHistory().getNodeId().equals(id))
        .toList();
  }

  /** Returns false if the delivery is known. */
  synchronized boolean delivered(Delivery delivery) {
    Recipient recipient =
        new Recipient(delivery.getFunction(), delivery.getNodeId(), delivery.getScope());
    Delivery known = deliveries.get(recipient);
    boolean isNews = known == null
        || known.getOwnCovered() != delivery.getOwnCovered()
        || known.getCovered() != delivery.getCovered()
        || known.getIncarnation() != delivery.getIncarnation();
    if (isNews) {
      putLast(deliveries, recipient, delivery);
    }
    return isNews;
  }

  /** Returns the deliveries of a function, latest first. */
  synchronized List<Delivery> deliveries(String function) {
    List<Delivery> found = new ArrayList<>(deliveries.values());
    found.removeIf(each -> !each.getFunction().equals(function));
    Collections.reverse(found);
    return found;
  }

  /** Drops the entries of a node that will not return. */
  synchronized void forget(NodeId node) {
    ByteString id = node.toBytes();
    histories.remove(id);
    abandoned.removeIf(each -> each.getHistory().getNodeId().equals(id));
    deliveries.keySet().removeIf(each -> each.node().equals(id));
  }

  private static <K, V> void putLast(Map<K, V> entries, K key, V value) {
    entries.remove(key);
    entries.put(key, value);
    if (entries.size() > MAX_ENTRIES) {
      entries.remove(entries.keySet().iterator().next());
    }
  }
}
