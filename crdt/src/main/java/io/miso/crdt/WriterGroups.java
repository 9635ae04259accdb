package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Partitions the writers of a {@link Document}. The writer of a cell is in one group with the writers of its parents, and stays in it after the cell is
 * removed. A state without a whole group therefore has no part of that group's records. Immutable.
 *
 * <p>Every message that names a dot also has the group that its cell created. The groups thus follow from the context, and are not part of the digest.
 */
final class WriterGroups {
  static final WriterGroups NONE = new WriterGroups(Map.of());

  /** Each group is in ascending order, and has at least two writers. Some may be in no context yet, because only a cell names them. */
  private final Map<ReplicaId, List<ReplicaId>> byWriter;

  private WriterGroups(Map<ReplicaId, List<ReplicaId>> byWriter) {
    this.byWriter = byWriter;
  }

  /** Returns the groups that some cells create. */
  static WriterGroups of(Iterable<Live<DocumentCell>> cells) {
    return new Builder().addCells(cells).build();
  }

  /** Returns the group of a writer in ascending order, which is only that writer if it has none. */
  List<ReplicaId> groupOf(ReplicaId writer) {
    List<ReplicaId> group = byWriter.get(writer);
    return group == null ? List.of(writer) : group;
  }

  boolean connects(ReplicaId one, ReplicaId other) {
    return one.equals(other) || firstOf(one).equals(firstOf(other));
  }

  private ReplicaId firstOf(ReplicaId writer) {
    List<ReplicaId> group = byWriter.get(writer);
    return group == null ? writer : group.get(0);
  }

  boolean isEmpty() {
    return byWriter.isEmpty();
  }

  /** Returns true if the writer is in a group. */
  boolean contains(ReplicaId writer) {
    return byWriter.containsKey(writer);
  }

  /** Returns the groups in the order of their first writers. */
  List<List<ReplicaId>> toList() {
    List<List<ReplicaId>> groups = new ArrayList<>();
    byWriter.forEach((writer, group) -> {
      if (writer.equals(group.get(0))) {
        groups.add(group);
      }
    });
    groups.sort(Comparator.comparing(group -> group.get(0)));
    return groups;
  }

  /** Returns this instance if the other adds nothing. */
  WriterGroups join(WriterGroups other) {
    if (covers(other)) {
      return this;
    }
    return other.covers(this)
        ? other
        : new Builder().addGroups(toList()).addGroups(other.toList()).build();
  }

  /** Returns true if each of the other groups is within one of these. */
  boolean covers(WriterGroups other) {
    for (Map.Entry<ReplicaId, List<ReplicaId>> each : other.byWriter.entrySet()) {
      if (!connects(each.getKey(), each.getValue().get(0))) {
        return false;
      }
    }
    return true;
  }

  /** Returns the groups that have a writer in a context. */
  WriterGroups within(CausalContext context) {
    List<List<ReplicaId>> groups = toList();
    return groups.removeIf(group -> group.stream().allMatch(writer -> context.max(writer) == 0))
        ? new Builder().addGroups(groups).build()
        : this;
  }

  /** Merges groups in O(n log n) time. Not thread-safe. */
  static final class Builder {
    private final Map<ReplicaId, List<ReplicaId>> byWriter = new HashMap<>();

    Builder addCells(Iterable<Live<DocumentCell>> cells) {
      for (Live<DocumentCell> cell : cells) {
        List<Dot> parents = cell.write().parents();
        for (int i = 0; i < parents.size(); i++) {
          connect(cell.dot().replica(), parents.get(i).replica());
        }
      }
      return this;
    }

    Builder addGroups(List<List<ReplicaId>> groups) {
      groups.forEach(group -> group.forEach(writer -> connect(group.get(0), writer)));
      return this;
    }

    private void connect(ReplicaId one, ReplicaId other) {
      if (one.equals(other)) {
        return;
      }
      List<ReplicaId> first = byWriter.computeIfAbsent(one, Builder::newGroup);
      List<ReplicaId> second = byWriter.computeIfAbsent(other, Builder::newGroup);
      if (!first.get(0).equals(second.get(0))) {
        List<ReplicaId> larger = first.size() < second.size() ? second : first;
        List<ReplicaId> smaller = first.size() < second.size() ? first : second;
        larger.addAll(smaller);
        smaller.forEach(writer -> byWriter.put(writer, larger));
      }
    }

    private static List<ReplicaId> newGroup(ReplicaId writer) {
      return new ArrayList<>(List.of(writer));
    }

    WriterGroups build() {
      if (byWriter.isEmpty()) {
        return NONE;
      }
      Map<ReplicaId, List<ReplicaId>> sorted = new HashMap<>();
      byWriter.forEach((writer, group) -> {
        if (!sorted.containsKey(writer)) {
          Collections.sort(group);
          List<ReplicaId> copy = List.copyOf(group);
          copy.forEach(each -> sorted.put(each, copy));
        }
      });
      return new WriterGroups(Map.copyOf(sorted));
    }
  }
}
