package io.miso.node.simulation.fleet;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The objects of a run, and the machines that must or may have each. It follows from the plan alone, not from what the nodes know. */
final class Placement {
  /** No grant covers these objects, so they stay in their site. */
  private static final String LOCAL = "local/";

  private final Map<ObjectKey, List<Site>> holders = new LinkedHashMap<>();
  private final Map<Site, List<ObjectKey>> writable = new HashMap<>();

  Placement(List<Site> sites) {
    Stream.concat(RandomTree.SHARED.stream(), sites.stream().map(Site::prefix))
        .map(Placement::object)
        .forEach(object -> holders.put(
            object, sites.stream().filter(site -> site.grant.mayRead(object)).toList()));
    for (Site site : sites) {
      ObjectKey local = Fleet.object(LOCAL + site.name);
      holders.put(local, List.of(site));
      List<ObjectKey> objects = new ArrayList<>(List.of(local));
      Stream.concat(RandomTree.SHARED.stream(), Stream.of(site.prefix()))
          .map(Placement::object)
          .filter(site.grant::mayWrite)
          .forEach(object -> objects.addAll(List.of(object, object)));
      site.children.stream().limit(2).forEach(child -> objects.add(object(child.prefix())));
      writable.put(site, objects);
    }
  }

  /** Returns the one object with a prefix. */
  static ObjectKey object(String prefix) {
    return Fleet.object(prefix + "data");
  }

  /** Returns the objects that a site changes. Those that cross an uplink are listed twice. */
  List<ObjectKey> writtenBy(Site site) {
    return requireNonNull(writable.get(site));
  }

  List<Site> sites(ObjectKey object) {
    return holders.getOrDefault(object, List.of());
  }

  /** Returns the machines that may have an object. */
  List<Machine> machines(ObjectKey object) {
    return sites(object).stream().flatMap(site -> site.machines.stream()).toList();
  }

  /** Returns the machines that must get an object. */
  List<Machine> replicas(ObjectKey object) {
    return machines(object).stream().filter(Machine::replicates).toList();
  }

  /** Returns the machines whose state of an object reaches all others. */
  List<Machine> sources(ObjectKey object) {
    return replicas(object).stream()
        .filter(machine -> machine.site.grant.mayWrite(object) || sites(object).size() == 1)
        .toList();
  }

  /** Returns the machines on which the function can change an object. */
  List<Machine> writers(ObjectKey object) {
    return sources(object).stream().filter(machine -> machine.runsFunction).toList();
  }

  /**
   * Describes a replica that lacks something that a source has. A read-only site may have more than the sources, if they have lost a disk.
   */
  Optional<String> divergence(CrdtKey key) {
    List<Machine> sources = sources(Layout.object(key));
    Crdt<?> all = key.type().empty();
    for (Machine source : sources) {
      all = Crdt.join(all, source.state(key));
    }
    boolean mayHaveMore = sources.stream().anyMatch(Machine::hasLostDisk);
    for (Machine machine : replicas(Layout.object(key))) {
      Crdt<?> state = machine.state(key);
      if (!state.equals(mayHaveMore ? Crdt.join(state, all) : all)) {
        return Optional.of(
            machine + " has not converged on " + key + ": " + state + ", not " + all);
      }
    }
    return Optional.empty();
  }
}
