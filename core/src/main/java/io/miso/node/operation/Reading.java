package io.miso.node.operation;

import io.miso.crdt.Crdt;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.Outcome.Refused;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An {@link OperationResult} in the form of release 0.2, for programs written against it. The node does not use it, and it gets no new kinds. */
public sealed interface Reading {

  Reading DONE = new Done();
  Reading TRUE = new Flag(true);
  Reading FALSE = new Flag(false);

  /** The result of a write that returns nothing. */
  record Done() implements Reading {}

  /** A counter's value, a size or a timestamp. */
  record Count(long value) implements Reading {}

  /** A flag's value, or the answer to a yes-or-no question. */
  record Flag(boolean value) implements Reading {}

  /** The elements of a set or the values of a register, in canonical order. */
  record Values(List<Value> values) implements Reading {}

  /** The fields of a map that have content, in canonical order. */
  record Entries(List<Entry> entries) implements Reading {}

  /**
   * One page of the elements of a set or the keys of a map, in canonical order.
   *
   * @param next the start of the next page, or null after the last page
   */
  record Range(List<Value> values, @Nullable Value next) implements Reading {}

  /** An error: the type does not support the read, or a counter does not fit in 64 bits. */
  record Untold(Refused refused) implements Reading {}

  /** A field of a map and its value. */
  record Entry(Field field, Reading value) {}

  /** Answers a question from a state. */
  static Reading of(Crdt<?> state, Question question) {
    return Readings.of(state, question);
  }

  /** Returns the result of {@link StepResult#after} as a reading. */
  static Reading after(Update update, Crdt<?> before, Crdt<?> after) {
    return Readings.after(update, before, after);
  }
}
