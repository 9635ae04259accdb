package io.miso.testing.operator;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The numbers of the writes to one key that each machine has. */
record Replicas(Map<Machine, List<Integer>> writes) {
  List<Integer> on(Machine machine) {
    return writes.getOrDefault(machine, List.of());
  }

  Replicas only(Predicate<Machine> filter) {
    Map<Machine, List<Integer>> kept = new LinkedHashMap<>(writes);
    kept.keySet().removeIf(filter.negate());
    return new Replicas(kept);
  }

  Stream<List<Integer>> values() {
    return writes.values().stream();
  }

  /** Returns the machines on which the key exists. */
  Set<Machine> holders() {
    return only(machine -> !on(machine).isEmpty()).writes.keySet();
  }

  @Override
  public String toString() {
    return writes.toString();
  }
}
