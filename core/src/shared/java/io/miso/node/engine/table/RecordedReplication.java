package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.table.Replication.FetchEnd;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;

/** Keeps what objects asked of replication, for tests to look at and to answer. */
public final class RecordedReplication implements Replication {
  /** A restore that was asked for. */
  public record Asked(ObjectKey object, String name, RestoreMode mode, FetchEnd proceed) {}

  /** A request for rights. */
  public record AskedForRights(RightsQuestion question, Runnable answered) {}

  public final List<AskedForRights> askedForRights = new CopyOnWriteArrayList<>();
  public final List<Crdt<?>> published = new CopyOnWriteArrayList<>();
  public final List<Map<CrdtKey, Delta>> together = new CopyOnWriteArrayList<>();
  public final List<List<LocalChange>> calls = new CopyOnWriteArrayList<>();
  public final List<Confirming> confirming = new CopyOnWriteArrayList<>();
  public final List<Asked> asked = new CopyOnWriteArrayList<>();
  public final List<String> held = new CopyOnWriteArrayList<>();
  public final List<String> released = new CopyOnWriteArrayList<>();
  public volatile Holders holders = new Holders(true, List.of(), List.of());

  /** True if the holders have been reachable for a while. */
  public volatile boolean holdersInSync;

  /** Whether it is known that there is nobody to ask. */
  public volatile boolean isAlone;

  /** True if the mode of a fetch decides whether peers are asked. */
  public volatile boolean isCaughtUp;

  /** True if the test answers {@link #askedForRights}; otherwise peers refuse at once. */
  public volatile boolean holdsRightsAnswers;

  /** False if no peer runs the function. */
  public volatile boolean hasTargets = true;

  public volatile boolean hasNearTarget;

  /** See {@link Replication#isolation}. */
  public volatile long isolation;

  private final boolean answering;

  /** @param answering whether a restore is over at once, as on a node without peers */
  public RecordedReplication(boolean answering) {
    this.answering = answering;
  }

  @Override
  public void publish(List<LocalChange> changes) {
    List<Map<CrdtKey, Delta>> transactions = new ArrayList<>();
    for (LocalChange change : changes) {
      if (!change.joinsPrevious()) {
        transactions.add(new LinkedHashMap<>());
      }
      transactions.get(transactions.size() - 1).put(change.replica().key(), change.delta());
    }
    calls.add(changes);
    together.addAll(transactions);
    changes.forEach(change -> published.add(change.delta().state()));
  }

  @Override
  public boolean hasTargets(String function) {
    return hasTargets;
  }

  @Override
  public long isolation() {
    return isolation;
  }

  @Override
  public boolean hasNearTarget(String function) {
    return hasNearTarget;
  }

  @Override
  public void confirm(NodeId peer, String function, LongConsumer confirmed) {
    confirming.add(new Confirming(peer, confirmed));
  }

  @Override
  public void restore(ObjectKey object, String name, RestoreMode mode, FetchEnd proceed) {
    asked.add(new Asked(object, name, mode, proceed));
    if (answering) {
      proceed.run();
    }
  }

  @Override
  public void askForRights(RightsQuestion question, Runnable answered) {
    askedForRights.add(new AskedForRights(question, answered));
    if (!holdsRightsAnswers) {
      answered.run();
    }
  }

  @Override
  public boolean restoresAtOnce(String function, RestoreMode mode) {
    return isAlone || (isCaughtUp && (mode == RestoreMode.NEVER || mode == RestoreMode.READS));
  }

  @Override
  public boolean holdersInSync(String function) {
    return holdersInSync || holders.holding().isEmpty();
  }

  @Override
  public void held(String function) {
    held.add(function);
  }

  @Override
  public void released(String function) {
    released.add(function);
  }

  @Override
  public Holders holders(String function) {
    return holders;
  }

  /** A request for a confirmation of a position. */
  public record Confirming(NodeId peer, LongConsumer reply) {}
}
