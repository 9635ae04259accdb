package io.miso.node;

import io.miso.node.identity.NodeId;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Limits the report of a wait for a number of nodes to the acknowledgements that count. Clients compare the length of that list with their
 * number, so a peer's acknowledgement would otherwise pass for that of an unreachable site.
 */
final class CountedAcknowledgements {
  private CountedAcknowledgements() {}

  /**
   * Returns the result of a wait that is about to start. Cancelling the result cancels the wait.
   *
   * @param peers returns the nodes of this site that the wait covers; thread-safe
   */
  static CompletableFuture<SyncResult> of(
      CompletableFuture<SyncResult> wait, Supplier<Collection<NodeId>> peers) {
    Collection<NodeId> before = peers.get();
    CompletableFuture<SyncResult> counted = wait.thenApply(result -> counted(
        result,
        Stream.concat(before.stream(), peers.get().stream())
            .map(NodeId::hex)
            .collect(Collectors.toSet())));
    var unused = counted.whenComplete((result, failure) -> wait.cancel(false));
    return counted;
  }

  private static SyncResult counted(SyncResult result, Set<String> peers) {
    boolean includesOtherSites = Stream.of(
            result.acknowledged(), result.missing(), result.unreachable())
        .flatMap(List::stream)
        .anyMatch(node -> !peers.contains(node.nodeId()));
    if (!includesOtherSites) {
      return result;
    }
    List<NodeInfo> elsewhere = result.acknowledged().stream()
        .filter(node -> !peers.contains(node.nodeId()))
        .toList();
    return new SyncResult(elsewhere, result.missing(), result.unreachable());
  }
}
