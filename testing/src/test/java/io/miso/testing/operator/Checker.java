package io.miso.testing.operator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Records the changes to keys and disks as it makes them, and compares the final values with those histories. */
final class Checker {
  private static final int PRINTED_HISTORIES = 3;

  private final Fleet fleet;
  private final List<KeyHistory> histories = new ArrayList<>();

  Checker(Fleet fleet) {
    this.fleet = fleet;
  }

  KeyHistory newKey(Scope scope, DataType type, long expiryMs) {
    KeyHistory history =
        new KeyHistory(new TestKey(fleet, scope, type, histories.size(), expiryMs));
    histories.add(history);
    return history;
  }

  List<KeyHistory> histories() {
    return List.copyOf(histories);
  }

  /** Returns true if the node has acknowledged the write, as do the next two methods. */
  boolean write(Machine machine, KeyHistory history) {
    boolean isAcknowledged = history.key.write(machine, history.writes());
    history.written(machine, isAcknowledged);
    return isAcknowledged;
  }

  boolean remove(Machine machine, KeyHistory history, int write) {
    history.removed(machine, write);
    return history.key.remove(machine, write);
  }

  boolean delete(Machine machine, KeyHistory history) {
    // The read completes the initial fetch, which would otherwise show the deletion further writes.
    if (history.key.read(machine).isEmpty()) {
      return false;
    }
    Replicas before = new Disks(fleet).of(history.key);
    history.observe(before);
    long startMs = fleet.cluster.millis();
    Optional<List<Integer>> seen = history.key.read(machine);
    boolean isAcknowledged = history.key.delete(machine);
    if (isAcknowledged && seen.isPresent() && fleet.cluster.millis() == startMs) {
      history.deleted(machine, seen.get(), before);
    } else {
      history.possiblyDeleted(machine);
    }
    return isAcknowledged;
  }

  Machine.Backup takeSnapshot(Machine machine) {
    Machine.Backup snapshot = machine.backUp();
    histories.forEach(history -> history.snapshotTaken(snapshot));
    return snapshot;
  }

  /** Like {@link #replaceDisk}, with a step that puts a backup back on its machine. */
  void useBackup(Machine.Backup backup, BiConsumer<Machine, Machine.Backup> step) {
    histories.forEach(history -> history.restored(backup));
    replaceDisk(backup.source(), machine -> step.accept(machine, backup));
  }

  /** Kills a node, and runs a step that replaces its disk. */
  void replaceDisk(Machine machine, Consumer<Machine> step) {
    machine.kill();
    Disks before = new Disks(fleet);
    step.accept(machine);
    Disks after = new Disks(fleet);
    histories.forEach(
        history -> history.diskReplaced(machine, before.of(history.key), after.of(history.key)));
  }

  /** See {@link KeyHistory#cutOff}. */
  void cutOff(Machine machine) {
    histories.forEach(history -> history.cutOff(machine));
  }

  /** Adds the contents of the disks to the histories. */
  void observe() {
    Disks disks = new Disks(fleet);
    histories.forEach(history -> history.observe(disks.of(history.key)));
  }

  /** Checks every key on disk and through a client. All machines must be running. */
  void check() {
    Disks disks = new Disks(fleet);
    Map<KeyHistory, String> violations = new LinkedHashMap<>();
    for (KeyHistory history : histories) {
      checkDisks(history, disks.of(history.key))
          .or(() -> checkReads(history))
          .ifPresent(violation -> violations.put(history, history.key.name() + " " + violation));
    }
    if (!violations.isEmpty()) {
      throw new AssertionError(String.join("\n", violations.values())
          + violations.keySet().stream()
              .limit(PRINTED_HISTORIES)
              .map(history -> "\n\n" + history)
              .collect(Collectors.joining()));
    }
  }

  private static Optional<String> checkDisks(KeyHistory history, Replicas disks) {
    // Expired data stays on disk until it is purged.
    return history.key.isExpired()
        ? Optional.empty()
        : history.violation(disks).map(violation -> violation + ": disks have " + disks);
  }

  private Optional<String> checkReads(KeyHistory history) {
    Map<Machine, List<Integer>> reads = new LinkedHashMap<>();
    for (Machine machine : fleet.machines(history.key.scope()::isReadBy)) {
      Optional<List<Integer>> read = history.key.read(machine);
      if (read.isEmpty()) {
        return Optional.of("UNREADABLE on " + machine);
      }
      reads.put(machine, read.get());
    }
    return history
        .violation(new Replicas(reads))
        .map(violation -> violation + ": clients read " + reads);
  }
}
