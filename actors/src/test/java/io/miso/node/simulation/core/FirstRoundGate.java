package io.miso.node.simulation.core;

import io.miso.crdt.ReplicaId;
import io.miso.node.engine.rights.OtherSites;
import io.miso.node.engine.rights.Participants;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.engine.table.Replication;
import io.miso.node.engine.table.Replication.FetchEnd;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Replication as the peers have it, but nobody is asked before the first look for peers is over. */
final class FirstRoundGate implements Replication {
  private record Name(ObjectKey object, String text) {}

  private final NodeLife life;
  private final Replication peers;
  private final Set<Name> asking = new HashSet<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private boolean open;

  FirstRoundGate(NodeLife life, Replication peers) {
    this.life = life;
    this.peers = peers;
  }

  /** The first look for peers is over. */
  void open() {
    open = true;
    List<Runnable> now = List.copyOf(waiting);
    waiting.clear();
    now.forEach(Runnable::run);
  }

  boolean isOpen() {
    return open;
  }

  /** Whether peers are being asked about names of an object; until they answered, a batch may keep what they said of others. */
  boolean isAsking(ObjectKey object) {
    return asking.stream().anyMatch(name -> name.object().equals(object));
  }

  @Override
  public void publish(List<LocalChange> changes) {
    changes.stream()
        .map(change -> change.replica().key().object().function())
        .distinct()
        .forEach(life::targets);
    peers.publish(changes);
  }

  @Override
  public boolean isQueuing(String function) {
    return peers.isQueuing(function);
  }

  @Override
  public long isolation() {
    return peers.isolation();
  }

  @Override
  public void confirm(NodeId peer, String function, LongConsumer confirmed) {
    peers.confirm(peer, function, confirmed);
  }

  @Override
  public void restore(ObjectKey object, String name, RestoreMode mode, FetchEnd proceed) {
    Name asked = new Name(object, name);
    asking.add(asked);
    Runnable ask = () -> peers.restore(object, name, mode, new FetchEnd() {
      @Override
      public void run() {
        asking.remove(asked);
        proceed.run();
      }

      @Override
      public void unanswered() {
        asking.remove(asked);
        proceed.unanswered();
      }
    });
    if (open) {
      ask.run();
    } else {
      waiting.add(ask);
    }
  }

  @Override
  public boolean restoresAtOnce(String function, RestoreMode mode) {
    return open && peers.restoresAtOnce(function, mode);
  }

  @Override
  public void held(String function) {
    peers.held(function);
  }

  @Override
  public void released(String function) {
    peers.released(function);
  }

  @Override
  public void askForRights(RightsQuestion question, Runnable answered) {
    peers.askForRights(question, answered);
  }

  @Override
  public void inviteToRights(NodeId peer, CrdtKey key, Consumer<@Nullable ReplicaId> answered) {
    peers.inviteToRights(peer, key, answered);
  }

  @Override
  public Participants participants(String function, boolean onlyConnected) {
    return peers.participants(function, onlyConnected);
  }

  @Override
  public OtherSites otherSites() {
    return peers.otherSites();
  }

  @Override
  public List<NodeId> peersNamed(String name) {
    return peers.peersNamed(name);
  }

  @Override
  public void offerRights(NodeId peer, CrdtKey key) {
    peers.offerRights(peer, key);
  }

  @Override
  public Holders holders(String function) {
    return peers.holders(function);
  }

  @Override
  public void losesData(String function) {
    peers.losesData(function);
  }
}
