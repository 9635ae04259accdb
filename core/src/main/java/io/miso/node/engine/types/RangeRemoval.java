package io.miso.node.engine.types;

import io.miso.crdt.AppendLog;
import io.miso.crdt.Crdt;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.ElementList;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.page.PageLimits;
import io.miso.node.operation.Update;
import org.jspecify.annotations.Nullable;

/**
 * Removes elements of a list, sorted set or log by position. It depends only on its arguments, so a worker can compute it.
 *
 * @param from the first position; 0 in a log
 * @param until the position after the last one
 * @param last the number of elements at the end that are removed too; 0 except in a list
 */
public record RangeRemoval(int from, int until, int last) {
  /** Reading and removing more takes over ten milliseconds. */
  private static final long MAX_BYTES_ON_LOOP = 2L * PageLimits.BATCH_BYTES;

  public RangeRemoval(int from, int until) {
    this(from, until, 0);
  }

  /** Returns the trim that an update implies before it adds anything, or null if there is none. */
  public static @Nullable RangeRemoval before(Update update, Crdt<?> state) {
    int maxLength = maxLength(update);
    return maxLength > 0 && state instanceof AppendLog log && log.size() > maxLength
        ? new RangeRemoval(0, log.size() - maxLength)
        : null;
  }

  /** Returns the length to which an update trims a log, or 0 if it does not. */
  public static int maxLength(Update update) {
    if (update instanceof Update.Lasting lasting) {
      return maxLength(lasting.update());
    }
    return update instanceof Update.Append append ? append.maxLength() : 0;
  }

  public int count() {
    return until - from + last;
  }

  /** Returns true if the removal should not run on an event loop. */
  public boolean isSlowIn(Crdt<?> state) {
    return DecodedSize.of(state) / Math.max(1, state.entryCount()) * count() > MAX_BYTES_ON_LOOP;
  }

  /** Returns the mutation of a state that has all the positions. */
  public Mutation<? extends Crdt<?>> apply(Crdt<?> state, ReplicaId writer) {
    if (state instanceof ElementList list) {
      return ofList(list, writer);
    }
    assert last == 0 : "only a list is trimmed at both ends";
    if (state instanceof ScoredSet set) {
      return set.removeRange(writer, from, until);
    }
    assert from == 0 : "a log is trimmed at its start";
    return ((AppendLog) state).trim(writer, until);
  }

  private Mutation<ElementList> ofList(ElementList list, ReplicaId writer) {
    if (last == 0) {
      return list.remove(writer, from, until);
    }
    Mutation<ElementList> end = list.remove(writer, list.size() - last, list.size());
    Mutation<ElementList> both = end.state().remove(writer, from, until);
    return new Mutation<>(both.state(), end.delta().join(both.delta()));
  }
}
