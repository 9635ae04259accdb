package io.miso.testing.operator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Clients that create, change and delete random keys. They abandon keys all the time, so that later writes do not repair a loss. */
final class Workload {
  private static final List<DataType> TYPES = List.of(DataType.values());
  private static final int REQUESTS_PER_BURST = 10;
  private static final int MAX_GAP_MS = 150;
  private static final Duration SHORT_TTL = Duration.ofSeconds(90);
  private static final Duration LONG_TTL = Duration.ofDays(1);

  private final Fleet fleet;
  private final Checker checker;
  private final List<Scope> scopes;
  private final Random random;
  private final List<KeyHistory> active = new ArrayList<>();
  private int keys;

  Workload(Fleet fleet, Checker checker, List<Scope> scopes, Random random) {
    this.fleet = fleet;
    this.checker = checker;
    this.scopes = scopes;
    this.random = random;
  }

  /** Creates a permanent and an expiring key in each scope. All machines must be running. */
  void populate() {
    for (Scope scope : scopes) {
      Machine writer = pick(fleet.machines(machine -> accepts(machine, scope)));
      checker.write(writer, newKey(scope, TestKey.NEVER));
      checker.write(writer, newKey(scope, fleet.cluster.millis() + SHORT_TTL.toMillis()));
    }
  }

  /** Makes some requests to any running machines. */
  void burst() {
    burst(fleet.machines(Machine::isRunning));
  }

  /** Makes some requests to these machines. The last writes may not have been replicated when it returns. */
  void burst(List<Machine> machines) {
    for (int i = 0; i < REQUESTS_PER_BURST && !machines.isEmpty(); i++) {
      fleet.advance(Duration.ofMillis(1L + random.nextInt(MAX_GAP_MS)));
      request(pick(machines));
    }
  }

  /** Deletes a key of any age, on a machine that has all its writes, and abandons the key. Old backups may still contain it. */
  void deleteForGood(Machine machine) {
    Disks disks = new Disks(fleet);
    List<KeyHistory> complete = checker.histories().stream()
        .filter(history ->
            accepts(machine, history.key.scope()) && !history.key.scope().isSuspendedOn(machine))
        .filter(history ->
            !history.key.isExpired() && history.isComplete(disks.of(history.key).on(machine)))
        .toList();
    if (!complete.isEmpty()) {
      KeyHistory history = pick(complete);
      checker.delete(machine, history);
      active.remove(history);
    }
  }

  private void request(Machine machine) {
    active.removeIf(history -> history.key.isExpired() || history.writes() == DataType.MAX_WRITES);
    List<KeyHistory> usable =
        active.stream().filter(history -> accepts(machine, history.key.scope())).toList();
    KeyHistory history =
        usable.isEmpty() || random.nextInt(4) == 0 ? newKey(machine) : pick(usable);
    // An unacknowledged change may still be applied, so its order with a later one would be
    // unknown.
    if (!change(machine, history) || random.nextInt(history.mustStayDeleted() ? 2 : 10) == 0) {
      active.remove(history);
    }
  }

  private boolean change(Machine machine, KeyHistory history) {
    int choice = random.nextInt(8);
    // Without the prefix, a shop deletes only its own replica.
    if (history.writes() > 0 && !history.key.scope().isSuspendedOn(machine)) {
      if (choice == 0) {
        return checker.delete(machine, history);
      } else if (choice == 1 && history.key.type().hasRemoveCommand()) {
        return checker.remove(machine, history, random.nextInt(history.writes()));
      }
    }
    return checker.write(machine, history);
  }

  private KeyHistory newKey(Machine machine) {
    Scope scope = pick(scopes.stream().filter(each -> accepts(machine, each)).toList());
    long expiryMs = switch (random.nextInt(10)) {
      case 0 -> fleet.cluster.millis() + SHORT_TTL.toMillis();
      case 1 -> fleet.cluster.millis() + LONG_TTL.toMillis();
      default -> TestKey.NEVER;
    };
    return newKey(scope, expiryMs);
  }

  private KeyHistory newKey(Scope scope, long expiryMs) {
    KeyHistory history = checker.newKey(scope, TYPES.get(keys++ % TYPES.size()), expiryMs);
    active.add(history);
    return history;
  }

  private static boolean accepts(Machine machine, Scope scope) {
    return scope.function().equals(Fleet.JOBS) ? machine.isPrimary() : scope.isWrittenBy(machine);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
