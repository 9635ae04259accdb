package io.miso.node.engine.table;

import io.miso.crdt.ReplicaId;
import io.miso.node.engine.rights.OtherSites;
import io.miso.node.engine.rights.Participants;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The engine's interface to replication. Thread-safe and non-blocking. */
public interface Replication {

  /** Runs when an initial fetch ends. */
  interface FetchEnd extends Runnable {
    /** Runs instead of {@link #run} if the fetch timed out, or if no holder answered. */
    default void unanswered() {
      run();
    }
  }

  /** Sends local changes, of any functions, to the peers that run them. A peer joins adjacent changes of one object in one step if they fit into a batch. */
  void publish(List<LocalChange> changes);

  /** Returns false if {@link #publish} would send a delta of the function to no peer. */
  default boolean hasTargets(String function) {
    return true;
  }

  /** Like {@link #hasTargets}, but also false if all targets are offline and get a scan instead of the delta. */
  default boolean isQueuing(String function) {
    return hasTargets(function);
  }

  /** Returns 0 if this node has a stream to another node. Otherwise returns a number that identifies this period without streams. */
  default long isolation() {
    return 0;
  }

  /** Returns true if {@link #publish} would send a delta of the function to a peer that is connected and near. */
  default boolean hasNearTarget(String function) {
    return false;
  }

  /**
   * Asks a peer to confirm its position in a function that it wants.
   *
   * @param confirmed receives the number up to which the peer has this node's changes; it may never run, and must only send a message
   */
  void confirm(NodeId peer, String function, LongConsumer confirmed);

  /**
   * Asks peers for their replicas, joins them, and runs {@code proceed} after the first complete answer, the last answer or the deadline.
   *
   * @param name a CRDT's name; empty for everything in the object
   * @param mode selects the peers if this node has caught up on the function; {@code READS} and {@code NEVER} select none
   */
  void restore(ObjectKey object, String name, RestoreMode mode, FetchEnd proceed);

  /** Returns true if a {@link #restore} would ask no peer. That counts as a fetch, except in mode {@code READS}. */
  default boolean restoresAtOnce(String function, RestoreMode mode) {
    return false;
  }

  /** Returns true if a reachable peer or the parent site has yet to confirm that this node has its data of a function. */
  default boolean isCatchingUp(String function) {
    return false;
  }

  /** Returns true if a list of names may lack old ones. That is like {@link #isCatchingUp}, apart from a peer that has merely restarted. */
  default boolean delaysListings(String function) {
    return isCatchingUp(function);
  }

  /**
   * Waits a few seconds for the end of {@link #delaysListings}.
   *
   * @param ended receives false if the node is still catching up; it must only send a message
   */
  default void awaitCatchUp(String function, Consumer<Boolean> ended) {
    ended.accept(true);
  }

  /** Reports that this node is about to lose data of a function that peers have given it, so that its positions no longer hold. */
  default void losesData(String function) {}

  /** Reports that this node now holds state of a function. */
  void held(String function);

  /** Reports that the last replica of a function was dropped. */
  void released(String function);

  /**
   * Requests rights from a peer. The action, which must only send a message, runs once the response
   * is joined, or immediately if the peer cannot be asked.
   */
  default void askForRights(RightsQuestion question, Runnable answered) {
    answered.run();
  }

  /**
   * Notifies a peer that a local replica is about to be dropped, so that it can request the rights.
   */
  default void offerRights(NodeId peer, CrdtKey key) {}

  /**
   * Sends a peer the saved state of a bounded counter. The action, which must only send a message,
   * receives the id under which the peer accepts rights, or null if it is unreachable or declines.
   */
  default void inviteToRights(NodeId peer, CrdtKey key, Consumer<@Nullable ReplicaId> answered) {
    answered.accept(null);
  }

  /**
   * Returns the nodes of this site that take part in spreading rights.
   *
   * @param onlyConnected true to leave out the peers that were not connected at the last heartbeat
   */
  default Participants participants(String function, boolean onlyConnected) {
    return Participants.NONE;
  }

  default OtherSites otherSites() {
    return OtherSites.NONE;
  }

  /** Returns the connected peers with this name, or else the disconnected ones, or else the nodes of other sites. */
  default List<NodeId> peersNamed(String name) {
    return List.of();
  }

  /** Returns true if every peer that holds the function has been connected for long enough to exchange all changes. */
  default boolean holdersInSync(String function) {
    return holders(function).holding().isEmpty();
  }

  /** Like {@link #holdersInSync(String)}, and for all sites that replicate the CRDT. Only the topmost of them can know that. */
  default boolean holdersInSync(CrdtKey key) {
    return holdersInSync(key.object().function());
  }

  /** Returns true if a node of this site or of a neighbouring one may hold the function, connected or not. */
  default boolean hasHolders(String function) {
    return !holders(function).holding().isEmpty();
  }

  /** Returns null if this site's changes of a CRDT go to no parent. */
  default @Nullable ParentSite parentSite(CrdtKey key) {
    return null;
  }

  /** Returns true unless this site's changes of a CRDT are known to reach the root site. */
  default boolean mayMissRootSite(CrdtKey key) {
    return false;
  }

  /** Returns the confirmations of tombstones from nodes that this one is not connected to. */
  default TombstoneRule.Relayed relayedTombstones() {
    return TombstoneRule.Relayed.NONE;
  }

  /** Returns true if a peer that holds the function is connected. */
  default boolean canAskHolder(String function) {
    return !holders(function).holding().isEmpty();
  }

  /** Returns the peers that are currently known to hold a function. */
  Holders holders(String function);
}
