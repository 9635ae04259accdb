package io.miso.node.operation;

import io.miso.crdt.Crdt;

/** An alias for the static methods of {@link Reading}. */
public final class Readings {
  private Readings() {}

  public static Reading of(Crdt<?> state, Question question) {
    return Reading.of(state, question);
  }

  public static Reading after(Update update, Crdt<?> before, Crdt<?> after) {
    return Reading.after(update, before, after);
  }
}
