package io.miso.node.replication.peer;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.tombstone.Collected;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Serves one peer's {@linkplain io.miso.node.replication.fetch.Fetches#fetchDeletions fetches of deletions}. It runs on the peer's actor. */
public final class DeletionAnswers {
  /** Further questions get an incomplete answer. One restoration asks 64 at a time, and a hub may pass each on to all its children. */
  private static final int MAX_RELAYED = 256;

  /** Access to the dropped tombstones of this node and of further nodes. */
  public interface Source {
    /** See {@link Collected#deletions}. */
    default Deletions droppedTombstone(CrdtKey key) {
      return Deletions.NONE;
    }

    /**
     * Fetches deletions from the nodes that the peer reaches through this one.
     *
     * @param fetched runs in the actor
     */
    default void relayDeletions(RestoreRequest request, Consumer<Deletions> fetched) {
      fetched.accept(Deletions.NONE);
    }
  }

  /** @param unsent the deletions that this node applies, and that are not among the states */
  record Answer(List<Copies.Copy> states, Deletions unsent) {}

  private final Copies copies;
  private final Source source;
  private int relayed;

  DeletionAnswers(Copies copies, Source source) {
    this.copies = copies;
    this.source = source;
  }

  /** See {@link Source#relayDeletions}. A name outside an uplink's grant is not passed on. */
  void relay(RestoreRequest request, Consumer<Deletions> fetched) {
    if (!copies.isShared(
        Frames.object(request.getAddress()), request.getAddress().getName())) {
      fetched.accept(Deletions.NONE);
      return;
    }
    if (relayed >= MAX_RELAYED) {
      fetched.accept(Deletions.UNKNOWN);
      return;
    }
    relayed++;
    source.relayDeletions(request, found -> {
      relayed--;
      fetched.accept(found);
    });
  }

  /** Returns the deletions under a name. Joins ignore the dropped tombstone of a key that has a replica again, so this does too. */
  Answer of(CrdtAddress address) {
    ObjectKey object = Frames.object(address);
    List<Copies.Copy> states = new ArrayList<>();
    Deletions unsent = Deletions.NONE;
    if (!copies.isShared(object, address.getName())) {
      return new Answer(states, unsent);
    }
    for (CrdtType type : CrdtType.values()) {
      CrdtKey key = new CrdtKey(object, address.getName(), type);
      Copies.Copy replica = copies.of(key);
      if (replica == null || replica.latest().isEmpty()) {
        unsent = unsent.and(source.droppedTombstone(key));
      } else if (!isLargeCollection(replica.latest())) {
        if (copies.maySend(key)) {
          states.add(replica);
        } else {
          unsent = unsent.and(deletionsIn(replica.latest(), type));
        }
      }
    }
    return new Answer(states, unsent);
  }

  private static Deletions deletionsIn(Published replica, CrdtType type) {
    return Deletions.in(
        replica.transientState(), replica.isLive() ? replica.shown() : type.empty());
  }

  /** The restoration of each part of a large collection would fetch all of it again. */
  private static boolean isLargeCollection(Published replica) {
    return replica.isLive() && replica.weight() > Collected.MAX_WEIGHT;
  }
}
