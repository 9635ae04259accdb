package io.miso.node.simulation.fleet;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Creates CRDTs under fresh names, and deletes them on any node. None may return on a node that has had its tombstone, and all tombstones must go in the end. */
final class Deletions implements Activity {
  private static final class Job {
    /** The machines that have had the tombstone, and must not forget that. */
    private final Set<Machine> informed = new HashSet<>();

    private final Set<Machine> dropped = new HashSet<>();
    private boolean isDeleted;

    /** True if the deletion was lost with a disk. */
    private boolean isExempt;
  }

  private final Fleet fleet;
  private final Placement placement;
  private final Map<CrdtKey, Job> jobs = new LinkedHashMap<>();
  private final Map<ObjectKey, List<CrdtKey>> undeleted = new HashMap<>();

  Deletions(Fleet fleet, Placement placement) {
    this.fleet = fleet;
    this.placement = placement;
  }

  @Override
  public void step(Node node, ObjectKey object) {
    List<CrdtKey> keys = undeleted.computeIfAbsent(object, same -> new ArrayList<>());
    if (keys.isEmpty() || fleet.random.nextBoolean()) {
      create(node, object);
    } else {
      delete(node, fleet.anyOf(keys));
    }
  }

  CrdtKey create(Node node, ObjectKey object) {
    CrdtKey key = fleet.layout.key(object, "job-" + jobs.size(), CrdtType.OR_SET);
    jobs.put(key, new Job());
    undeleted.computeIfAbsent(object, same -> new ArrayList<>()).add(key);
    node.write(key, new Update.SetAdd(Value.of(true)), () -> {});
    return key;
  }

  void delete(Node node, CrdtKey key) {
    fleet.trace.note(() -> node.machine + " deletes " + key);
    node.call(all -> all.delete(key.object(), key.name()), hadContent -> {
      if (hadContent) {
        requireNonNull(undeleted.get(Layout.object(key))).remove(key);
        node.whenSaved(() -> {
          fleet.count("deletions");
          requireNonNull(jobs.get(key)).isDeleted = true;
        });
      }
    });
  }

  @Override
  public void published(Machine machine, CrdtKey key, Published state) {
    Job job = jobs.get(key);
    if (job == null || job.isExempt) {
      return;
    }
    if (state.isLive() && job.informed.contains(machine)) {
      fleet.fail("the deleted {} has returned on {}", key, machine);
    } else if (!state.isLive() && !state.transientState().isEmpty()) {
      job.informed.add(machine);
    }
  }

  @Override
  public void dropped(Machine machine, CrdtKey key) {
    Job job = jobs.get(key);
    if (job != null) {
      job.dropped.add(machine);
    }
  }

  @Override
  public void crashed(Machine machine, boolean keptDisk) {
    Map<Machine, Map<CrdtKey, Crdt<?>>> disks = new HashMap<>();
    Function<Machine, Map<CrdtKey, Crdt<?>>> disk =
        each -> disks.computeIfAbsent(each, same -> each.disk().states());
    jobs.forEach((key, job) -> {
      if (!job.informed.contains(machine)) {
        return;
      }
      Crdt<?> left = disk.apply(machine).get(key);
      if (!keptDisk || (left == null ? !job.dropped.contains(machine) : left.isLive())) {
        job.informed.remove(machine);
        job.dropped.remove(machine);
      }
      if (!keptDisk) {
        job.isExempt |= placement.sources(Layout.object(key)).stream()
                .map(source -> disk.apply(source).get(key))
                .noneMatch(state -> state != null && !state.isLive())
            && placement.machines(Layout.object(key)).stream()
                .map(holder -> disk.apply(holder).get(key))
                .anyMatch(state -> state != null && state.isLive());
      }
    });
  }

  @Override
  public Stream<String> unsettled() {
    return jobs.entrySet().stream()
        .flatMap(job -> unsettled(job.getKey(), job.getValue()).stream());
  }

  private Optional<String> unsettled(CrdtKey key, Job job) {
    if (job.isExempt) {
      return Optional.empty();
    }
    return job.isDeleted || !job.informed.isEmpty() ? remainder(key) : placement.divergence(key);
  }

  private Optional<String> remainder(CrdtKey key) {
    return placement.machines(Layout.object(key)).stream()
        .filter(machine -> !machine.state(key).isEmpty())
        .findFirst()
        .map(machine -> machine + " still has the "
            + (machine.state(key).isLive() ? "deleted " : "tombstone of ") + key);
  }
}
