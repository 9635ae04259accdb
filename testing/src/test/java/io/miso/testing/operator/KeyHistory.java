package io.miso.testing.operator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The events of one key, and the final values that they allow. */
final class KeyHistory {
  /** A neighbour can prove that it had a write only some seconds later. */
  private static final long PROOF_LAG_MS = 5_000;

  final TestKey key;
  private final List<String> events = new ArrayList<>();
  private boolean hasAcknowledgedWrite;
  private int writes;

  /** The acknowledged writes that no client has deleted. */
  private final Set<Integer> undeleted = new TreeSet<>();

  /** The writes whose last disk the operator has replaced. */
  private final Set<Integer> destroyed = new TreeSet<>();

  /** The machines whose disks have seen a deletion of all writes. While there is one, the key must not return. */
  private final Set<Machine> witnesses = new LinkedHashSet<>();

  /** The machines that had all writes before that deletion. Each becomes a witness when the key leaves its disk. */
  private final Set<Machine> formerHolders = new LinkedHashSet<>();

  /** True if a shop may have read-only data that the hubs have lost. It may not send that data, so it can differ. */
  private boolean readersMayDiffer;

  /** True in the cases in which docs/recovery.md allows a deleted value to return. */
  private boolean mayReturn;

  private long lastWriteMs = Long.MIN_VALUE;
  private @Nullable Replicas lastObserved;

  /** The disk snapshots that were taken just after a write, with the time of that write. */
  private final Map<Machine.Backup, Long> earlySnapshots = new HashMap<>();

  /** Those of them whose machine has lost its disk before it reported a position. */
  private final Set<Machine.Backup> unprovenSnapshots = new HashSet<>();

  KeyHistory(TestKey key) {
    this.key = key;
  }

  /** Returns the number of writes so far, which is also the number of the next one. */
  int writes() {
    return writes;
  }

  boolean hasAcknowledgedWrite() {
    return hasAcknowledgedWrite;
  }

  void written(Machine machine, boolean isAcknowledged) {
    log(machine + " makes write " + writes + (isAcknowledged ? "" : ", unacknowledged"));
    if (isAcknowledged) {
      hasAcknowledgedWrite = true;
      undeleted.add(writes);
    }
    writes++;
    lastWriteMs = key.fleet().cluster.millis();
    witnesses.clear();
    formerHolders.clear();
  }

  /** Notes that a machine is about to be cut off, and may be removed before it returns. */
  void cutOff(Machine machine) {
    mayReturn |=
        key.scope().isReadBy(machine) && lastWriteMs >= key.fleet().cluster.millis() - PROOF_LAG_MS;
  }

  void snapshotTaken(Machine.Backup snapshot) {
    if (lastWriteMs >= key.fleet().cluster.millis() - PROOF_LAG_MS) {
      earlySnapshots.put(snapshot, lastWriteMs);
    }
  }

  void restored(Machine.Backup backup) {
    mayReturn |= unprovenSnapshots.contains(backup);
  }

  void removed(Machine machine, int write) {
    log(machine + " removes the element of write " + write);
    undeleted.remove(write);
  }

  void deleted(Machine machine, List<Integer> seen, Replicas disks) {
    log(machine + " deletes the key, having seen " + seen);
    undeleted.removeIf(write -> covers(seen, write));
    if (isComplete(seen)) {
      witnesses.add(machine);
      formerHolders.addAll(disks
          .only(other -> key.scope().isWrittenBy(other) && isComplete(disks.on(other)))
          .holders());
    }
  }

  void possiblyDeleted(Machine machine) {
    log(machine + " may have deleted any write");
    undeleted.clear();
  }

  void observe(Replicas disks) {
    if (!disks.equals(lastObserved)) {
      log("    disks " + disks);
      lastObserved = disks;
    }
    formerHolders.stream().filter(machine -> disks.on(machine).isEmpty()).forEach(witnesses::add);
  }

  /** Excuses only the writes that the replaced disk held, so that it cannot hide an earlier loss. */
  void diskReplaced(Machine machine, Replicas before, Replicas after) {
    observe(before);
    if (!key.scope().isWrittenBy(machine)) {
      return;
    }
    Replicas surviving = after.only(key.scope()::isWrittenBy);
    IntStream.range(0, writes)
        .filter(write -> covers(before.on(machine), write))
        .forEach(destroyed::add);
    destroyed.removeIf(write -> surviving.values().anyMatch(held -> covers(held, write)));
    // Only the hubs keep a tombstone for a shop that has yet to get it.
    mayReturn |= machine.site().isRoot()
        && !witnesses.isEmpty()
        && after.holders().stream().anyMatch(holder -> !holder.site().isRoot());
    earlySnapshots.forEach((snapshot, writeMs) -> {
      if (snapshot.source().equals(machine)
          && writeMs > key.fleet().cluster.millis() - machine.positionLagMs()) {
        unprovenSnapshots.add(snapshot);
      }
    });
    witnesses.remove(machine);
    formerHolders.remove(machine);
    // If a write was deleted, equal values do not show that a surviving disk knows of the deletion.
    readersMayDiffer |=
        undeleted.size() < writes || surviving.values().noneMatch(before.on(machine)::equals);
    log(machine + " gets a disk with " + after.on(machine) + "; destroyed writes: " + destroyed);
  }

  List<Integer> requiredWrites() {
    return undeleted.stream()
        .filter(write -> !key.isExpired() && !destroyed.contains(write))
        .toList();
  }

  /** Returns true if a value has every write so far. */
  boolean isComplete(List<Integer> held) {
    return Set.copyOf(held).size() == writes;
  }

  boolean mustStayDeleted() {
    return !witnesses.isEmpty() && !mayReturn;
  }

  /** Returns the first invariant that the final replicas violate. */
  Optional<String> violation(Replicas all) {
    Scope scope = key.scope();
    Replicas replicas = all.only(readersMayDiffer ? scope::isWrittenBy : scope::isReadBy);
    List<Integer> lost = requiredWrites().stream()
        .filter(write -> !replicas.values().allMatch(held -> covers(held, write)))
        .toList();
    if (all.values().anyMatch(this::hasSurplus)) {
      return Optional.of("COUNTED TWICE");
    } else if (!lost.isEmpty()) {
      return Optional.of("LOST writes " + lost);
    } else if (key.isExpired() && !all.holders().isEmpty()) {
      return Optional.of("NOT EXPIRED");
    } else if (mustStayDeleted() && !replicas.holders().isEmpty()) {
      return Optional.of("REVIVED although " + witnesses + " saw the deletion");
    } else if (replicas.values().distinct().count() > 1) {
      return Optional.of("DIVERGED");
    }
    return all.holders().stream().allMatch(scope::isReadBy)
        ? Optional.empty()
        : Optional.of("LEAKED to another site");
  }

  @Override
  public String toString() {
    return "history of " + key.name() + (key.expiryMs() == TestKey.NEVER ? "" : ", with a TTL")
        + ":\n" + String.join("\n", events);
  }

  private boolean hasSurplus(List<Integer> held) {
    return held.stream().filter(write -> write < writes).distinct().count() < held.size();
  }

  /** Returns true if a value has a write, or a later one that overwrites it. */
  private boolean covers(List<Integer> held, int write) {
    return key.type().overwrites()
        ? held.stream().anyMatch(other -> other >= write)
        : held.contains(write);
  }

  private void log(String event) {
    events.add(key.fleet().timeline.timestamped(event));
  }
}
