package io.miso.node.engine.read;

import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Document;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.PagedState;
import io.miso.node.engine.watch.LargeMaps;
import io.miso.node.engine.watch.LargeSets;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.TypeViews;
import java.util.List;

/** Turns the result of a step into the caller's answer, and decides which answers are too slow for an event loop. */
public final class Reads {
  /** A map above this weight may contain a large set, however few fields it has. */
  private static final long HEAVY_BYTES = 256 << 10;

  /** Reading a document with this many values takes a few milliseconds. */
  private static final int MANY_CELLS = 4_096;

  private Reads() {}

  /**
   * Answers a question from this node's state, or returns the answer of the primary or the result of a write.
   *
   * @param type the type that the caller named
   */
  public static OperationResult answer(CrdtType type, StepResult result, Question question) {
    if (result instanceof StepResult.State read) {
      return OperationResult.of(type, read.state(), question);
    }
    return result instanceof StepResult.Answer relayed ? relayed.result() : result;
  }

  /** Returns true if computing or encoding an answer would block an event loop for too long. That of a sorted set, list or log is one page. */
  public static boolean isSlow(CrdtType type, Crdt<?> state, Question question) {
    return (question.what() instanceof Question.Whole
            || question.what() instanceof Question.At
            || question.what() instanceof Question.Range)
        && !TypeViews.isCollection(type)
        && isLarge(state, question.path());
  }

  /** Returns true if the value at a path has many elements, or heavy ones. */
  public static boolean isLarge(Crdt<?> state, List<Field> path) {
    Crdt<?> asked = state;
    for (Field field : path) {
      if (asked instanceof CellBased) {
        return false;
      }
      asked = asked instanceof ORMap map ? map.get(field) : asked;
    }
    return PagedState.appliesTo(asked)
        || (asked instanceof Document && asked.entryCount() > MANY_CELLS)
        || LargeSets.isOne(asked)
        || LargeMaps.isOne(asked)
        || ((asked instanceof ORMap || asked instanceof CellBased) && asked.weight() > HEAVY_BYTES);
  }
}
