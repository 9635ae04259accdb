package io.miso.testing.operator;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The contents of all disks at one time. Unlike a client's read, this inspection causes no initial fetch. */
final class Disks {
  private final Map<Machine, Map<CrdtKey, Crdt<?>>> states = new LinkedHashMap<>();

  Disks(Fleet fleet) {
    fleet.machines().forEach(machine -> states.put(machine, machine.disk().states()));
  }

  /** Returns the writes to a key that each disk holds. */
  Replicas of(TestKey key) {
    CrdtKey crdt = key.crdt();
    Map<Machine, List<Integer>> writes = new LinkedHashMap<>();
    states.forEach((machine, disk) -> writes.put(
        machine, key.type().writesIn(disk.getOrDefault(crdt, crdt.type().empty()))));
    return new Replicas(writes);
  }
}
