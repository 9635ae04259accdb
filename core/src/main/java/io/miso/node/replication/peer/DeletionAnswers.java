package io.miso.node.replication.peer;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Serves one peer's {@linkplain io.miso.node.replication.fetch.Fetches#fetchDeletions fetches of deletions}. It runs on the peer's actor. */
public final class DeletionAnswers {
  /** Further questions are answered from this node's memory alone. One restoration asks 64 at a time. */
  static final int MAX_RELAYED = 1_024;

  /** Access to the dropped tombstones of this node and of further nodes. */
  public interface Source {
    /** See {@link io.miso.node.engine.tombstone.Collected#restorable}. */
    default Optional<Published> droppedTombstone(CrdtKey key) {
      return Optional.empty();
    }

    /** Fetches deletions from the nodes that the peer reaches through this one, and then runs the action in the actor. */
    default void relayDeletions(ObjectKey object, String name, Runnable fetched) {
      fetched.run();
    }
  }

  private final Copies copies;
  private final Source source;
  private int relayed;

  DeletionAnswers(Copies copies, Source source) {
    this.copies = copies;
    this.source = source;
  }

  /** Passes a question on, and then runs the action. */
  void relay(ObjectKey object, String name, Runnable fetched) {
    if (relayed >= MAX_RELAYED) {
      fetched.run();
      return;
    }
    relayed++;
    source.relayDeletions(object, name, () -> {
      relayed--;
      fetched.run();
    });
  }

  /** Returns the requested replicas, with the dropped tombstones if the request asks for deletions. Joins ignore the tombstone of a key that has a replica again, so this does too. */
  List<Copies.Copy> addTo(List<Copies.Copy> replicas, RestoreRequest request) {
    if (!request.getDeletions()) {
      return replicas;
    }
    List<Copies.Copy> all = new ArrayList<>(replicas);
    ObjectKey object = Frames.object(request.getAddress());
    for (CrdtType type : CrdtType.values()) {
      CrdtKey key = new CrdtKey(object, request.getAddress().getName(), type);
      if (copies.maySend(key)
          && replicas.stream()
              .noneMatch(each -> each.key().equals(key) && !each.latest().isEmpty())) {
        source.droppedTombstone(key).ifPresent(dropped -> all.add(new Copies.Copy(key, dropped)));
      }
    }
    return all;
  }
}
