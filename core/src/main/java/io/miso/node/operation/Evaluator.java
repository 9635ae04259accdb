package io.miso.node.operation;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;

/**
 * Computes results from states, for {@link OperationResult#of} and {@link StepResult#after}. The data types depend on this package, so it finds their
 * implementation with {@link java.util.ServiceLoader}. Applications do not use this interface.
 */
public interface Evaluator {

  OperationResult read(CrdtType type, Crdt<?> state, Question question);

  StepResult result(Update update, Crdt<?> before, Crdt<?> after);
}
