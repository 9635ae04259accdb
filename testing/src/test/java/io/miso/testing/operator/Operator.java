package io.miso.testing.operator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;

/** Takes actions in random order while clients work. An outage can last through the following actions. */
final class Operator {
  private static final int MIN_ACTIONS = 8;
  private static final int MAX_MACHINES = 6;
  private static final Set<Action> MAY_END_IN_A_REMOVAL =
      Set.of(Action.PARTITION, Action.PAUSE, Action.WIPE, Action.REMOVAL);

  private final Fleet fleet;
  private final Checker checker;
  private final Workload workload;
  private final Random random;
  private final Map<Machine, List<Machine.Backup>> backups = new LinkedHashMap<>();
  private final Set<Action> taken = EnumSet.noneOf(Action.class);
  private int copiesOfRunning;

  Operator(Fleet fleet, Checker checker, Workload workload, Random random) {
    this.fleet = fleet;
    this.checker = checker;
    this.workload = workload;
    this.random = random;
  }

  /** Takes each kind of action at least once, ends all outages, and returns the kinds that it took. */
  Set<Action> run(List<Action> kinds) {
    List<Action> schedule = new ArrayList<>(kinds);
    while (!kinds.isEmpty() && schedule.size() < MIN_ACTIONS) {
      schedule.add(pick(kinds));
    }
    Collections.shuffle(schedule, random);
    work();
    backUp();
    work();
    for (Action action : schedule) {
      fleet.timeline.add("-- " + action);
      take(action);
      taken.add(action);
      work();
      if (random.nextInt(3) > 0 || fleet.machines(Machine::isRunning).isEmpty()) {
        fleet.machines().forEach(Machine::bringOnline);
        work();
      }
    }
    fleet.machines().forEach(Machine::bringOnline);
    work();
    fleet.settle();
    return taken;
  }

  private void take(Action action) {
    Machine machine = pick(fleet.machines(Machine::isRunning));
    if (MAY_END_IN_A_REMOVAL.contains(action)) {
      checker.cutOff(machine);
    }
    switch (action) {
      case PARTITION -> partition(machine);
      case RESTART -> restart(machine);
      case PAUSE -> pause(machine);
      case MOVE -> movePrimary();
      case BACKUP -> backUp();
      case RESTORE -> useBackup(Machine::restore);
      case ROLLBACK -> useBackup(Machine::rollBack);
      case CLONE -> startClone(machine);
      case WIPE -> wipe(machine);
      case REMOVAL -> remove(machine);
      case PREFIXES -> changePrefixes();
    }
  }

  private void work() {
    workload.burst();
    List<Machine> running = fleet.machines(Machine::isRunning);
    if (!running.isEmpty()) {
      workload.deleteForGood(pick(running));
    }
    if (random.nextInt(3) == 0) {
      fleet.outlastTombstones();
    } else {
      fleet.advance(Duration.ofMillis(random.nextInt(10_000)));
    }
    checker.observe();
    workload.burst();
  }

  private void partition(Machine machine) {
    machine.disconnect();
    if (fleet.machines().size() > 2 && random.nextBoolean()) {
      pick(fleet.machines(other -> !other.equals(machine))).moveToSegment(machine.segment());
    }
  }

  private void restart(Machine machine) {
    if (random.nextBoolean()) {
      machine.kill();
    } else {
      backUp(machine.stop());
    }
    if (random.nextBoolean()) {
      work();
    }
    start(machine);
  }

  private void pause(Machine machine) {
    machine.pause();
    workload.burst();
    fleet.outlastTombstones();
  }

  private void movePrimary() {
    Machine successor =
        pick(fleet.machines(machine -> machine.site().isRoot() && !machine.isPrimary()));
    successor.bringOnline();
    fleet.replicate();
    successor.takePrimary(false);
  }

  private void backUp() {
    for (Machine machine : fleet.machines()) {
      if (machine.isRunning() && random.nextInt(3) == 0) {
        backUp(machine.stop());
        machine.start();
      } else {
        backUp(machine);
      }
    }
  }

  /** The two kinds alternate without a random number, so that the seeds of earlier faults keep their actions. */
  private void backUp(Machine machine) {
    boolean isByCommand = machine.isRunning() && copiesOfRunning++ % 2 == 0;
    backups
        .computeIfAbsent(machine, same -> new ArrayList<>())
        .add(isByCommand ? machine.backUpByCommand() : checker.takeSnapshot(machine));
  }

  private void useBackup(BiConsumer<Machine, Machine.Backup> step) {
    var chosen = pick(List.copyOf(backups.entrySet()));
    checker.useBackup(pick(chosen.getValue()), step);
    start(chosen.getKey());
  }

  private void wipe(Machine machine) {
    checker.replaceDisk(machine, Machine::wipe);
    start(machine);
  }

  private void startClone(Machine original) {
    if (fleet.machines().size() < MAX_MACHINES) {
      start(original.cloned());
    }
  }

  private void remove(Machine machine) {
    machine.disconnect();
    workload.burst(List.of(machine));
    if (random.nextBoolean()) {
      machine.kill();
    }
    workload.burst();
    fleet.outlastMembership();
  }

  private void changePrefixes() {
    Site shop = pick(fleet.machines(machine -> !machine.site().isRoot())).site();
    reconfigure(shop.without(Topology.SHARED));
    work();
    fleet.outlastTombstones();
    reconfigure(shop);
  }

  private void reconfigure(Site site) {
    fleet.machinesOf(site).forEach(machine -> machine.reconfigure(site));
    fleet.machinesOf(site).forEach(Machine::start);
  }

  /** Starts a node, which in half of the cases takes writes before it can reach a peer. */
  private void start(Machine machine) {
    if (random.nextBoolean()) {
      machine.disconnect();
    }
    workload.burst(List.of(machine.start()));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
