package io.miso.node.engine.replica;

import io.miso.crdt.Crdt;
import io.miso.node.TestNodes;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Update;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A replica outside an object, for tests of {@link ReplicaUpdater} and its users. */
public final class RecordedTarget extends CrdtHandle implements ReplicaUpdater.Target {
  private static final ReplicaUpdater.Environment HEALTHY = new ReplicaUpdater.Environment() {
    @Override
    public Optional<Outcome.Refused> writeRefusal(CrdtKey key) {
      return Optional.empty();
    }

    @Override
    public boolean peersInSync(CrdtKey key) {
      return true;
    }
  };

  private static final NodeSettings SETTINGS = TestNodes.settings("");

  final List<Crdt<?>> replicated = new ArrayList<>();
  private final SessionRecords records = new SessionRecords();

  public RecordedTarget(CrdtKey key, Durability durability, Published saved) {
    super(key, durability, saved);
  }

  public ReplicaUpdater updater(Births births, NodeClock clock) {
    UpdateRules rules =
        new UpdateRules(SETTINGS.limits(), TestNodes.stamps(clock), new LimitCounts());
    ReplicationIntervals intervals = new ReplicationIntervals(SETTINGS, new LimitCounts());
    return new ReplicaUpdater(
        this, new ReplicaUpdater.Scope(births, () -> 1, rules, intervals, clock, HEALTHY));
  }

  @Override
  public void replicate(Crdt<?> delta, Versions versions) {
    replicated.add(delta);
  }

  @Override
  public SessionRecords recordsFor(SessionId session) {
    return records;
  }

  @Override
  public Outcome.@Nullable Refused refuseType() {
    return null;
  }

  @Override
  public Outcome.@Nullable Refused refuseCreation(@Nullable Update update) {
    return null;
  }
}
