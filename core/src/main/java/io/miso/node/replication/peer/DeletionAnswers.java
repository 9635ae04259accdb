package io.miso.node.replication.peer;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.tombstone.Collected;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Serves one peer's {@linkplain io.miso.node.replication.fetch.Fetches#fetchDeletions fetches of deletions}. It runs on the peer's actor. */
public final class DeletionAnswers {
  /** Further questions get an incomplete answer. One restoration asks 64 at a time. */
  private static final int MAX_RELAYED = 1_024;

  /** Access to the dropped tombstones of this node and of further nodes. */
  public interface Source {
    /** Returns true if joins still apply a dropped tombstone under the key. */
    default boolean remembersTombstone(CrdtKey key) {
      return false;
    }

    /** See {@link Collected#restorable}. */
    default Optional<Published> restorableTombstone(CrdtKey key) {
      return Optional.empty();
    }

    /**
     * Fetches deletions from the nodes that the peer reaches through this one.
     *
     * @param fetched runs in the actor, and receives true if all of those nodes have answered
     */
    default void relayDeletions(ObjectKey object, String name, Consumer<Boolean> fetched) {
      fetched.accept(true);
    }
  }

  /** @param isComplete false if this node withholds a tombstone that it still applies */
  record Tombstones(List<Copies.Copy> copies, boolean isComplete) {}

  private final Copies copies;
  private final Source source;
  private int relayed;

  DeletionAnswers(Copies copies, Source source) {
    this.copies = copies;
    this.source = source;
  }

  /** See {@link Source#relayDeletions}. */
  void relay(CrdtAddress address, Consumer<Boolean> fetched) {
    if (relayed >= MAX_RELAYED) {
      fetched.accept(false);
      return;
    }
    relayed++;
    source.relayDeletions(Frames.object(address), address.getName(), isComplete -> {
      relayed--;
      fetched.accept(isComplete);
    });
  }

  /** Returns the tombstones under a name, and the small replicas, which may contain a deletion too. Joins ignore the dropped tombstone of a key that has a replica again, so this does too. */
  Tombstones of(CrdtAddress address) {
    List<Copies.Copy> replicas =
        copies.asked(address).stream().filter(each -> !each.latest().isEmpty()).toList();
    List<Copies.Copy> tombstones = new ArrayList<>(replicas);
    // Each part of a large collection would fetch all of it again.
    tombstones.removeIf(
        each -> each.latest().isLive() && each.latest().weight() > Collected.MAX_WEIGHT);
    boolean isComplete = true;
    for (CrdtType type : CrdtType.values()) {
      CrdtKey key = new CrdtKey(Frames.object(address), address.getName(), type);
      if (copies.maySend(key)
          && source.remembersTombstone(key)
          && replicas.stream().noneMatch(each -> each.key().equals(key))) {
        Optional<Published> dropped = source.restorableTombstone(key);
        dropped.ifPresent(tombstone -> tombstones.add(new Copies.Copy(key, tombstone)));
        isComplete &= dropped.isPresent();
      }
    }
    return new Tombstones(tombstones, isComplete);
  }
}
