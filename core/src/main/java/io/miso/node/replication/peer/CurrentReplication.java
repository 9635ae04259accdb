package io.miso.node.replication.peer;

import io.miso.crdt.ReplicaId;
import io.miso.node.engine.rights.OtherSites;
import io.miso.node.engine.rights.Participants;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.engine.table.ParentSite;
import io.miso.node.engine.table.Replication;
import io.miso.node.engine.table.Replication.FetchEnd;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.primary.Primaries;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Connects the engine, which lives as long as the node, to the replication under the node's current id. Thread-safe. */
public final class CurrentReplication implements Replication {
  private volatile PeerReplication current;

  public CurrentReplication(PeerReplication first) {
    this.current = first;
  }

  /** Changes that the previous one has not delivered reach the peers in a scan. */
  public void switchTo(PeerReplication next) {
    current = next;
  }

  public Primaries primaries() {
    return current.table().primaries();
  }

  @Override
  public void publish(List<LocalChange> changes) {
    current.publish(changes);
  }

  @Override
  public boolean hasTargets(String function) {
    return current.hasTargets(function);
  }

  @Override
  public boolean isQueuing(String function) {
    return current.isQueuing(function);
  }

  @Override
  public long isolation() {
    return current.isolation();
  }

  @Override
  public boolean hasNearTarget(String function) {
    return current.hasNearTarget(function);
  }

  @Override
  public void confirm(NodeId peer, String function, LongConsumer confirmed) {
    current.confirm(peer, function, confirmed);
  }

  @Override
  public void restore(ObjectKey object, String name, RestoreMode mode, FetchEnd proceed) {
    current.restore(object, name, mode, proceed);
  }

  @Override
  public boolean restoresAtOnce(String function, RestoreMode mode) {
    return current.restoresAtOnce(function, mode);
  }

  @Override
  public void losesData(String function) {
    current.losesData(function);
  }

  @Override
  public void held(String function) {
    current.held(function);
  }

  @Override
  public void released(String function) {
    current.released(function);
  }

  @Override
  public void askForRights(RightsQuestion question, Runnable answered) {
    current.askForRights(question, answered);
  }

  @Override
  public void offerRights(NodeId peer, CrdtKey key) {
    current.offerRights(peer, key);
  }

  @Override
  public void inviteToRights(NodeId peer, CrdtKey key, Consumer<@Nullable ReplicaId> answered) {
    current.inviteToRights(peer, key, answered);
  }

  @Override
  public Participants participants(String function, boolean onlyConnected) {
    return current.participants(function, onlyConnected);
  }

  @Override
  public OtherSites otherSites() {
    return current.otherSites();
  }

  @Override
  public List<NodeId> peersNamed(String name) {
    return current.peersNamed(name);
  }

  @Override
  public boolean holdersInSync(String function) {
    return current.holdersInSync(function);
  }

  @Override
  public boolean holdersInSync(CrdtKey key) {
    return current.holdersInSync(key);
  }

  @Override
  public boolean mayMissRootSite(CrdtKey key) {
    return current.mayMissRootSite(key);
  }

  @Override
  public @Nullable ParentSite parentSite(CrdtKey key) {
    return current.parentSite(key);
  }

  @Override
  public boolean hasHolders(String function) {
    return current.hasHolders(function);
  }

  @Override
  public TombstoneRule.Relayed relayedTombstones() {
    return new TombstoneRule.Relayed() {
      @Override
      public boolean isNeeded() {
        return current.relayedTombstones().isNeeded();
      }

      @Override
      public boolean haveAll(CrdtKey key, boolean isWithPeers, long number) {
        return current.relayedTombstones().haveAll(key, isWithPeers, number);
      }
    };
  }

  @Override
  public boolean canAskHolder(String function) {
    return current.canAskHolder(function);
  }

  @Override
  public Holders holders(String function) {
    return current.holders(function);
  }

  @Override
  public boolean isCatchingUp(String function) {
    return current.isCatchingUp(function);
  }

  @Override
  public boolean delaysListings(String function) {
    return current.delaysListings(function);
  }

  @Override
  public void awaitCatchUp(String function, Consumer<Boolean> ended) {
    current.awaitCatchUp(function, ended);
  }
}
