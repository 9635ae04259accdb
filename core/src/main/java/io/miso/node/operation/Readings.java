package io.miso.node.operation;

import io.miso.crdt.Crdt;
import java.util.AbstractList;
import java.util.List;

/** Converts results to {@link Reading}s. */
public final class Readings {
  private Readings() {}

  /** Returns the result of {@link OperationResult#of} as a reading. */
  public static Reading of(Crdt<?> state, Question question) {
    return convert(OperationResult.of(state, question));
  }

  /** Returns the result of {@link StepResult#after} as a reading. */
  public static Reading after(Update update, Crdt<?> before, Crdt<?> after) {
    return convert(StepResult.after(update, before, after));
  }

  /** Uses no visitor, so that a new kind of result needs no code here. */
  private static Reading convert(OperationResult result) {
    if (result instanceof StepResult.Done) {
      return Reading.DONE;
    }
    if (result instanceof StepResult.Count count) {
      return new Reading.Count(count.value());
    }
    if (result instanceof StepResult.Flag flag) {
      return flag.value() ? Reading.TRUE : Reading.FALSE;
    }
    if (result instanceof StepResult.Refused refused) {
      return new Reading.Untold(refused.refused());
    }
    if (result instanceof OperationResult.Values values) {
      return new Reading.Values(values.values());
    }
    if (result instanceof OperationResult.Range range) {
      return new Reading.Range(range.values(), range.next());
    }
    if (result instanceof OperationResult.Entries map) {
      return new Reading.Entries(convert(map.entries()));
    }
    throw new IllegalArgumentException(
        "a Reading cannot express this result; use OperationResult: " + result);
  }

  /** Returns a view, because a hash can be larger than the heap. */
  private static List<Reading.Entry> convert(List<OperationResult.Entry> entries) {
    return new AbstractList<>() {
      @Override
      public Reading.Entry get(int index) {
        OperationResult.Entry entry = entries.get(index);
        return new Reading.Entry(entry.field(), convert(entry.value()));
      }

      @Override
      public int size() {
        return entries.size();
      }
    };
  }
}
