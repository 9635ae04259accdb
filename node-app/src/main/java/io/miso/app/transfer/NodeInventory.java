package io.miso.app.transfer;

import io.miso.app.connection.NodeConnection;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.site.SiteOverview;
import io.miso.surroundings.Address;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The functions of a node. They are listed before the first export, because exporting a function
 * makes the node run it.
 *
 * @param isCutOff true if the node cannot reach its parent site, or any of its peers
 */
record NodeInventory(Map<String, FunctionStatus> functions, boolean hasPeers, boolean isCutOff) {

  static NodeInventory of(NodeConnection node) {
    StatusResponse status = node.ask(stub -> stub.status(StatusRequest.getDefaultInstance()));
    Map<String, FunctionStatus> functions = new TreeMap<>();
    status.getFunctionsList().forEach(function -> functions.put(function.getFunction(), function));
    boolean isCutOff = (status.getSite().hasParent()
            && !status.getSite().getParent().getOnline())
        || (status.getPeersCount() > 0
            && status.getPeersList().stream()
                .noneMatch(peer -> peer.getReachability() == PeerStatus.Reachability.REACHABLE));
    return new NodeInventory(functions, SiteOverview.hasNeighbours(status), isCutOff);
  }

  /** Returns the functions that have data on the node, or may be about to get some, sorted. */
  List<String> names() {
    return functions.values().stream()
        .filter(function -> function.getCrdts() > 0 || function.getCatchingUp())
        .map(FunctionStatus::getFunction)
        .toList();
  }

  /** Returns the user's message for a {@link #doubt}. */
  Optional<String> warning(String function, Address node) {
    return doubt(function)
        .map(doubt -> "function '" + function + "' does not run on " + node + ", and " + doubt);
  }

  /**
   * Returns a warning if the node may lack some of a function's data, because it neither ran nor
   * kept the function and peers may.
   */
  Optional<String> doubt(String function) {
    @Nullable FunctionStatus own = functions.get(function);
    if (own == null) {
      return hasPeers
          ? Optional.of("its data may still be arriving. Export it from a node that runs it")
          : Optional.empty();
    }
    List<String> others = own.getInterestedPeersList();
    return own.getInterested() || own.getKeeps() || others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "this node may lack some of its data. Export it from " + String.join(" or ", others));
  }
}
