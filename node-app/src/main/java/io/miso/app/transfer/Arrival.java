package io.miso.app.transfer;

import io.miso.app.connection.NodeConnection;
import io.miso.app.process.Stopwatch;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.site.SiteOverview;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Whether a node has received a function's data from the other nodes. */
enum Arrival {
  COMPLETE,
  IN_PROGRESS,
  /** The node lacks data, and waiting does not help. */
  STALLED;

  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  /**
   * Waits for the data of a function that the caller has registered with the node.
   *
   * @param notes receives the reason unless the result is {@link #COMPLETE}
   */
  static Arrival await(NodeConnection node, String function, Consumer<String> notes) {
    Supplier<Arrival> current =
        () -> of(node.ask(stub -> stub.status(StatusRequest.getDefaultInstance())), function);
    Stopwatch.await(MAX_WAIT, () -> current.get() != IN_PROGRESS);
    Arrival arrival = current.get();
    if (arrival == IN_PROGRESS) {
      notes.accept("function '" + function + "' was not exported: its data is still arriving on "
          + node.address() + ". Try again later, or export from another node");
    } else if (arrival == STALLED) {
      notes.accept(
          node.address() + " may have only a part of function '" + function
              + "': its heap or the sender's disk is full, or it lost its connections while the data was arriving. Export from another node");
    }
    return arrival;
  }

  /** Scans count as well, because a node does not report catching up with a child site, and release 0.4 reports only scans. */
  static Arrival of(StatusResponse status, String function) {
    Optional<FunctionStatus> own = status.getFunctionsList().stream()
        .filter(each -> each.getFunction().equals(function))
        .findAny();
    if (own.filter(FunctionStatus::getPartial).isPresent()) {
      return STALLED;
    }
    boolean receivesScan = SiteOverview.connections(status).stream()
        .flatMap(peer -> peer.getBulkTransfersList().stream())
        .anyMatch(scan -> scan.getIncoming() && scan.getFunction().equals(function));
    return receivesScan || own.filter(FunctionStatus::getCatchingUp).isPresent()
        ? IN_PROGRESS
        : COMPLETE;
  }
}
