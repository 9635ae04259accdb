package io.miso.node.simulation.core;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.CrdtUpdate;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** The rules of the fetch frames: an answer contains only what is on disk, and a node that is told it has caught up has done so. */
final class FetchChecks {
  private record Request(NodeLife asker, NodeLife asked, long number) {}

  private final RunReport report;

  /** The states on the asked node's disk when a catch-up request was first sent. */
  private final Map<Request, Map<CrdtKey, Crdt<?>>> due = new HashMap<>();

  FetchChecks(RunReport report) {
    this.report = report;
  }

  void sent(NodeLife from, NodeLife to, PeerFrame frame) {
    for (CrdtUpdate update : Batches.updates(frame.getFetchAnswer().getStatesList())) {
      CrdtKey key = Batches.key(update);
      Violation.unless(
          contains(savedState(from, key), decode(update)),
          "{} answers with unsaved changes of {}",
          from,
          key);
    }
    frame
        .getCatchUpRequest()
        .getFunctionsMap()
        .forEach((function, number) ->
            due.computeIfAbsent(new Request(from, to, number), same -> saved(to, function)));
    for (long number : frame.getCaughtUp().getFunctionsMap().values()) {
      Map<CrdtKey, Crdt<?>> states = due.remove(new Request(to, from, number));
      if (states != null && !to.isOver()) {
        report.catchUpsChecked += states.isEmpty() ? 0 : 1;
        // A replica that was handed over to a third node meanwhile is no longer this node's to
        // send.
        states.forEach((key, state) -> Violation.unless(
            contains(to.hasHad(key), state) || !contains(savedState(from, key), state),
            "{} has not caught up with {} on {}",
            to,
            from,
            key));
      }
    }
  }

  /** Leaves out the CRDTs that are deleted or expire, because the asker may rightly have less of them. */
  private static Map<CrdtKey, Crdt<?>> saved(NodeLife life, String function) {
    Map<CrdtKey, Crdt<?>> states = new LinkedHashMap<>();
    if (life.isOver()) {
      // Its successor may have rewritten the disk.
      return states;
    }
    for (CrdtHandle replica : life.table().ofFunction(function)) {
      Crdt<?> state = replica.durable().state();
      if (Workload.onlyGrows(replica.key()) && state.isLive() && !state.expires()) {
        states.put(replica.key(), state);
      }
    }
    return states;
  }

  private static Crdt<?> savedState(NodeLife life, CrdtKey key) {
    CrdtHandle replica = life.table().get(key);
    return replica == null ? key.type().empty() : replica.durable().state();
  }

  private static boolean contains(Crdt<?> state, Crdt<?> part) {
    return Crdt.join(state, part).equals(state);
  }

  private static Crdt<?> decode(CrdtUpdate update) {
    try {
      return StateCodec.decode(update.state());
    } catch (MalformedStateException e) {
      throw new AssertionError(e);
    }
  }
}
