package io.miso.crdt;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Counts how often the cells of one writer of a {@link Document} name a parent of another. Linked writers form a group. Immutable. */
final class WriterLinks {
  static final WriterLinks NONE = new WriterLinks(Map.of());

  private record Link(ReplicaId child, ReplicaId parent) {}

  private final Map<Link, Integer> counts;

  /** Maps a writer to another of its group, and so finally to the group's representative. Threads that race store equal, immutable maps. */
  private @Nullable Map<ReplicaId, ReplicaId> groups;

  private WriterLinks(Map<Link, Integer> counts) {
    this.counts = counts;
  }

  WriterLinks with(Iterable<Live<DocumentCell>> removed, Iterable<Live<DocumentCell>> added) {
    Map<Link, Integer> changes = new HashMap<>();
    removed.forEach(cell -> count(cell, -1, changes));
    added.forEach(cell -> count(cell, 1, changes));
    if (changes.isEmpty()) {
      return this;
    }
    counts.forEach((link, count) -> add(link, count, changes));
    return new WriterLinks(changes);
  }

  private static void count(Live<DocumentCell> cell, int sign, Map<Link, Integer> counts) {
    List<Dot> parents = cell.write().parents();
    for (int i = 0; i < parents.size(); i++) {
      if (!parents.get(i).replica().equals(cell.dot().replica())) {
        add(new Link(cell.dot().replica(), parents.get(i).replica()), sign, counts);
      }
    }
  }

  private static void add(Link link, int amount, Map<Link, Integer> counts) {
    counts.merge(link, amount, (one, other) -> one + other == 0 ? null : one + other);
  }

  /** Returns true if no other writer's cell names a parent of these writers. */
  boolean separates(Set<ReplicaId> writers) {
    return counts.keySet().stream()
        .noneMatch(link -> writers.contains(link.parent) && !writers.contains(link.child));
  }

  WriterLinks without(Set<ReplicaId> writers) {
    Map<Link, Integer> rest = new HashMap<>(counts);
    rest.keySet().removeIf(link -> writers.contains(link.child));
    return new WriterLinks(rest);
  }

  boolean connects(ReplicaId one, ReplicaId other) {
    Map<ReplicaId, ReplicaId> known = groups;
    if (known == null) {
      known = findGroups();
      groups = known;
    }
    return representative(one, known).equals(representative(other, known));
  }

  private Map<ReplicaId, ReplicaId> findGroups() {
    Map<ReplicaId, ReplicaId> found = new HashMap<>();
    for (Link link : counts.keySet()) {
      ReplicaId child = representative(link.child, found);
      ReplicaId parent = representative(link.parent, found);
      if (!child.equals(parent)) {
        found.put(child, parent);
      }
    }
    return Map.copyOf(found);
  }

  private static ReplicaId representative(ReplicaId writer, Map<ReplicaId, ReplicaId> groups) {
    ReplicaId at = writer;
    for (ReplicaId next = groups.get(at); next != null; next = groups.get(at)) {
      at = next;
    }
    return at;
  }
}
