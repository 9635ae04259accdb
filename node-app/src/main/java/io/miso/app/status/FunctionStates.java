package io.miso.app.status;

import io.miso.grpc.node.v1.FunctionTraffic;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.StateTraffic;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.site.SiteOverview;
import java.util.Map;
import java.util.TreeMap;

/**
 * The number of a function's states exchanged with all peers and sites since the node started, and their
 * bytes in both directions.
 */
record FunctionStates(long sent, long received, long bytes) {
  static final FunctionStates NONE = new FunctionStates(0, 0, 0);

  /** Returns the figures by function name. */
  static Map<String, FunctionStates> of(StatusResponse status) {
    Map<String, FunctionStates> states = new TreeMap<>();
    for (PeerStatus peer : SiteOverview.connections(status)) {
      for (FunctionTraffic part : peer.getTrafficList()) {
        states.put(
            part.getFunction(), states.getOrDefault(part.getFunction(), NONE).plus(part));
      }
    }
    return states;
  }

  /** Returns the number of states sent to one peer, for all functions. */
  static long sent(PeerStatus peer) {
    return peer.getTrafficList().stream()
        .mapToLong(FunctionTraffic::getStatesSent)
        .sum();
  }

  /** Returns the number of states received from one peer, for all functions. */
  static long received(PeerStatus peer) {
    return peer.getTrafficList().stream()
        .mapToLong(FunctionTraffic::getStatesReceived)
        .sum();
  }

  private FunctionStates plus(FunctionTraffic more) {
    return new FunctionStates(
        sent + more.getStatesSent(),
        received + more.getStatesReceived(),
        bytes + bytes(more.getSent()) + bytes(more.getReceived()));
  }

  private static long bytes(StateTraffic traffic) {
    return traffic.getDeltaBytes()
        + traffic.getFullStateBytes()
        + traffic.getDifferenceBytes()
        + traffic.getAgainBytes();
  }
}
