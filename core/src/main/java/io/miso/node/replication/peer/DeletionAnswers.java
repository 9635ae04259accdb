package io.miso.node.replication.peer;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.engine.tombstone.Collected;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Serves one peer's {@linkplain io.miso.node.replication.fetch.Fetches#fetchDeletions fetches of deletions}. It runs on the peer's actor. */
public final class DeletionAnswers {
  /** Further questions get an incomplete answer. One restoration asks 64 at a time, and a hub may pass each on to all its children. */
  private static final int MAX_RELAYED = 256;

  /** Access to the dropped tombstones of this node and of further nodes. */
  public interface Source {
    /** See {@link Collected#remembered}. */
    default Optional<Collected.Remembered> droppedTombstone(CrdtKey key) {
      return Optional.empty();
    }

    /**
     * Fetches deletions from the nodes that the peer reaches through this one.
     *
     * @param fetched runs in the actor, and receives true if all of those nodes have answered
     */
    default void relayDeletions(RestoreRequest request, Consumer<Boolean> fetched) {
      fetched.accept(true);
    }
  }

  /** @param isComplete false if this node withholds a tombstone that it still applies */
  record Answer(List<Copies.Copy> states, boolean isComplete) {}

  private final Copies copies;
  private final Source source;
  private int relayed;

  DeletionAnswers(Copies copies, Source source) {
    this.copies = copies;
    this.source = source;
  }

  /** See {@link Source#relayDeletions}. A name outside an uplink's grant is not passed on. */
  void relay(RestoreRequest request, Consumer<Boolean> fetched) {
    if (!copies.maySend(
        Frames.object(request.getAddress()), request.getAddress().getName())) {
      fetched.accept(true);
      return;
    }
    if (relayed >= MAX_RELAYED) {
      fetched.accept(false);
      return;
    }
    relayed++;
    source.relayDeletions(request, isComplete -> {
      relayed--;
      fetched.accept(isComplete);
    });
  }

  /** Returns the tombstones under a name, and the small replicas, which may contain a deletion too. Joins ignore the dropped tombstone of a key that has a replica again, so this does too. */
  Answer of(CrdtAddress address) {
    List<Copies.Copy> replicas =
        copies.asked(address).stream().filter(each -> !each.latest().isEmpty()).toList();
    List<Copies.Copy> states = new ArrayList<>(replicas);
    // Each part of a large collection would fetch all of it again.
    states.removeIf(
        each -> each.latest().isLive() && each.latest().weight() > Collected.MAX_WEIGHT);
    boolean isComplete = true;
    for (CrdtType type : CrdtType.values()) {
      CrdtKey key = new CrdtKey(Frames.object(address), address.getName(), type);
      if (copies.maySend(key) && replicas.stream().noneMatch(each -> each.key().equals(key))) {
        Optional<Collected.Remembered> dropped = source.droppedTombstone(key);
        dropped
            .filter(Collected.Remembered::isRestorable)
            .ifPresent(each -> states.add(new Copies.Copy(key, each.tombstone())));
        isComplete &= dropped.map(Collected.Remembered::isRestorable).orElse(true);
      }
    }
    return new Answer(states, isComplete);
  }
}
