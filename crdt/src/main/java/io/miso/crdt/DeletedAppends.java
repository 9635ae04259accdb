package io.miso.crdt;

import org.jspecify.annotations.Nullable;

/**
 * The remains of a writer's appends after it has deleted an {@link AppendLog}. The deletion removes its total, so only the dots show their number.
 *
 * @param dots the writer's dots before its current run and its first content
 * @param hasReset true if one of them resets another writer's run, as a deletion does
 */
record DeletedAppends(CausalContext dots, boolean hasReset) {
  private static final DeletedAppends NONE = new DeletedAppends(CausalContext.empty(), false);

  static DeletedAppends of(AppendLog log, ReplicaId writer, @Nullable AppendRun run) {
    long last = run == null ? log.context().max(writer) : run.dots().first() - 1;
    if (last == 0) {
      return NONE;
    }
    boolean hasReset = false;
    for (var cells = log.store().dots().within(new DotRange(writer, 1, last)); cells.hasNext(); ) {
      Live<Cell> cell = cells.next();
      if (cell.write().kind().isContent()) {
        // The total of an entry's run is still on its way.
        last = AppendLog.isEntry(cell) ? 0 : cell.dot().sequence() - 1;
        break;
      }
      hasReset = true;
    }
    return last == 0
        ? NONE
        : new DeletedAppends(
            CausalContext.of(new DotRange(writer, 1, last)).intersect(log.context()), hasReset);
  }
}
