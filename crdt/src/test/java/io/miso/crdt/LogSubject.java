package io.miso.crdt;

import java.util.List;
import java.util.Objects;

/** Specifies which entries an {@link AppendLog} has, and how many were added. {@link LogGroupTest} checks what its groups deliver. */
final class LogSubject extends CellSubjects.OfCells<AppendLog> {
  private static final String GROUP = "group";

  @Override
  AppendLog empty() {
    return AppendLog.empty();
  }

  @Override
  List<Action> actions() {
    return List.of(new Action("append", 1), new Action("remove", 0), new Action("consume", 0));
  }

  /** Concurrent appends can get equal ids. A removal trims all entries. */
  @Override
  Mutation<AppendLog> mutate(AppendLog state, ReplicaId replica, Action action) {
    if (action.is("remove")) {
      return state.trim(replica, state.size());
    }
    if (action.is("append")) {
      LogId id = Objects.requireNonNull(state.nextId(replica, 1, false));
      return state.append(replica, id, Value.of(replica.birth()));
    }
    LogGroup group = state.group(GROUP);
    return group == null
        ? state.createGroup(replica, GROUP, LogId.MIN, 0)
        : group.markRead(replica, 1, 0);
  }

  @Override
  Object read(AppendLog state) {
    return List.of(
        state.entries().stream().map(AppendLog.Entry::payload).sorted().toList(),
        state.entriesAdded());
  }

  @Override
  Object expectedValue(List<Event<AppendLog>> visible) {
    EndedBy<AppendLog> ends =
        (later, append) -> isDeletion(later) || later.action().is("remove");
    return List.of(
        events(visible, "append", ends).stream()
            .map(event -> Value.of(event.replica().birth()))
            .sorted()
            .toList(),
        (long) events(visible, "append", (later, append) -> isDeletion(later)).size());
  }
}
