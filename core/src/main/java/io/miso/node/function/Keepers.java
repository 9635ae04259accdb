package io.miso.node.function;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.identity.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Chooses the functions that this node keeps, so that each function has a minimum number of
 * replicas. Performs no I/O. Every node computes the same result from the same membership records
 * and applies its own share, so no agreement is needed. Nodes with different views temporarily
 * choose too many keepers, which only costs an extra replica.
 *
 * <p>The functions that a node already keeps are not an input, or the choice would perpetuate
 * itself. The functions that it holds are: candidates that have a replica come first, which keeps
 * the choice stable and avoids transfers. Ties are broken by a hash of function and node
 * (rendezvous hashing), which spreads functions across nodes.
 */
final class Keepers {
  private static final Hasher64 HASH = Hashing.xxh3_64();

  private final NodeId self;
  private final int minCopies;

  /** The present nodes that run or hold one function. */
  private static final class Copies {
    private final Set<NodeId> runners = new HashSet<>();
    private final Set<NodeId> holders = new HashSet<>();
  }

  Keepers(NodeId self, int minCopies) {
    this.self = self;
    this.minCopies = minCopies;
  }

  /**
   * Returns the functions that this node should keep, sorted.
   *
   * @param away absent nodes, which neither count as replicas nor are chosen
   */
  Set<String> chosen(Map<NodeId, FunctionRow> rows, Set<NodeId> away) {
    Set<String> chosen = requested(rows, away);
    if (minCopies > 1) {
      Map<NodeId, FunctionRow> present = new TreeMap<>(rows);
      present.keySet().removeIf(node -> away.contains(node) && !node.equals(self));
      copies(present).forEach((function, copies) -> {
        if (isChosen(function, copies, present)) {
          chosen.add(function);
        }
      });
    }
    return chosen;
  }

  /** Returns the functions that leaving nodes ask this node to keep. */
  private Set<String> requested(Map<NodeId, FunctionRow> rows, Set<NodeId> away) {
    Set<String> requested = new TreeSet<>();
    rows.forEach((node, row) -> {
      if (row.getIsLeaving() && !away.contains(node)) {
        row.getFunctionsList().stream()
            .filter(entry -> entry.getRequestedKeeper().equals(self.toBytes()))
            .forEach(entry -> requested.add(entry.getFunction()));
      }
    });
    return requested;
  }

  private boolean isChosen(String function, Copies copies, Map<NodeId, FunctionRow> present) {
    if (copies.runners.contains(self)) {
      return false;
    }
    long name = HASH.hashCharsToLong(function);
    Comparator<NodeId> holdersFirst = Comparator.comparing(node -> !copies.holders.contains(node));
    Stream<NodeId> candidates = present.entrySet().stream()
        .filter(row -> !row.getValue().getWitnessedList().contains(function))
        .map(Map.Entry::getKey)
        .filter(node -> !copies.runners.contains(node))
        .sorted(holdersFirst
            .thenComparing(node -> HASH.hashLongLongLongToLong(node.high(), node.low(), name))
            .thenComparing(Comparator.naturalOrder()));
    return candidates.limit(Math.max(0, minCopies - copies.runners.size())).anyMatch(self::equals);
  }

  /** Groups the nodes by function, omitting functions that no node runs or holds. */
  private static Map<String, Copies> copies(Map<NodeId, FunctionRow> present) {
    Map<String, Copies> byFunction = new HashMap<>();
    present.forEach((node, row) -> {
      for (FunctionEntry entry : row.getFunctionsList()) {
        if (entry.getRuns() || entry.getHolds()) {
          Copies copies = byFunction.computeIfAbsent(entry.getFunction(), f -> new Copies());
          if (entry.getRuns()) {
            copies.runners.add(node);
          }
          if (entry.getHolds()) {
            copies.holders.add(node);
          }
        }
      }
    });
    return byFunction;
  }
}
