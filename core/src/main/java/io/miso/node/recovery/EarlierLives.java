package io.miso.node.recovery;

import io.miso.crdt.Crdt;
import io.miso.node.engine.Engine;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.peer.PeerReplication;
import io.miso.node.storage.Storage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates the data of a node that a release up to 0.4 stopped while it was rejoining. Nothing shows which of those values were deleted, so all are merged into
 * the node's data.
 */
public record EarlierLives(Storage storage, Engine engine, Supplier<PeerReplication> current) {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryCore.class);
  private static final int MAX_PAGE_STATES = 1_000;
  private static final long MAX_PAGE_WEIGHT = 4 << 20;

  /** Merges in the background. If the node stops first, its next start begins again. */
  public void merge() {
    for (Storage.Left life : storage.takeLeft()) {
      LOG.warn(
          "merging the data of this node's former id {}, which an earlier release has left; values that were deleted meanwhile return",
          life.node());
      mergeNext(life.node(), life.states().iterator());
    }
  }

  private void mergeNext(NodeId id, Iterator<Map.Entry<CrdtKey, Crdt<?>>> states) {
    Durability durability = storage.node().durability();
    var unused = engine.scan(() -> readPage(states)).whenComplete((page, failure) -> {
      if (failure != null) {
        LOG.warn(
            "merging the data of the former id {} was interrupted; the next start continues",
            id,
            failure);
      } else if (page.isEmpty()) {
        storage.over(id);
      } else {

        PeerReplication replication = current.get();
        replication.table().positions().noteJoin();
        replication.importStates(
            engine, durability, page, () -> durability.whenSaved(() -> mergeNext(id, states)));
      }
    });
  }

  private static List<Incoming> readPage(Iterator<Map.Entry<CrdtKey, Crdt<?>>> states) {
    List<Incoming> page = new ArrayList<>();
    for (long weight = 0;
        weight < MAX_PAGE_WEIGHT && page.size() < MAX_PAGE_STATES && states.hasNext(); ) {
      Map.Entry<CrdtKey, Crdt<?>> next = states.next();
      page.add(new Incoming(next.getKey(), next.getValue()));
      weight += next.getValue().weight();
    }
    return page;
  }
}
