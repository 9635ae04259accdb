package io.miso.node.simulation.core;

import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.ForwardingDurability;
import io.miso.node.engine.table.ForwardingStoredReplicas;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Counts the replicas that are evicted, and those of them that are loaded again. */
final class CountedEvictions extends ForwardingStoredReplicas {
  private final Set<CrdtKey> evicted = new HashSet<>();
  private final RunReport report;

  private CountedEvictions(Durability storage, RunReport report) {
    super(storage.stored());
    this.report = report;
  }

  static Durability in(Durability storage, RunReport report) {
    return ForwardingDurability.withStored(storage, new CountedEvictions(storage, report));
  }

  @Override
  public boolean release(CrdtHandle replica) {
    boolean released = super.release(replica);
    if (released) {
      evicted.add(replica.key());
      report.evicted++;
    }
    return released;
  }

  @Override
  public List<SavedCrdt> read(ObjectKey object, String name) {
    return super.read(object, name).stream().map(this::counted).toList();
  }

  private SavedCrdt counted(SavedCrdt saved) {
    return new SavedCrdt(
        saved.key(),
        saved.number(),
        saved.state(),
        saved.digest(),
        saved.replica(),
        saved.sessions(),
        saved.isTombstone(),
        replica -> {
          report.cameBack += evicted.remove(saved.key()) ? 1 : 0;
          saved.loaded().accept(replica);
        });
  }
}
