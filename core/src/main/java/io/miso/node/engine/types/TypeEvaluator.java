package io.miso.node.engine.types;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Field;
import io.miso.crdt.TooLargeException;
import io.miso.node.operation.Evaluator;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.Update;

/** Computes the results of reads and writes. Public because {@link java.util.ServiceLoader} creates it. */
public final class TypeEvaluator implements Evaluator {

  @Override
  public OperationResult read(CrdtType requested, Crdt<?> state, Question question) {
    try {
      return answer(requested, state, question);
    } catch (TooLargeException e) {
      return StepResult.of(new Refused(Reason.LIMIT, "", String.valueOf(e.getMessage())));
    } catch (UnavailableException lostPage) {
      return StepResult.of(
          new Refused(Reason.UNAVAILABLE, "", String.valueOf(lostPage.getMessage())));
    }
  }

  private static OperationResult answer(CrdtType requested, Crdt<?> state, Question question) {
    if (!question.path().isEmpty() && TypeViews.isCollection(requested)) {
      return unsupported(state);
    }
    Crdt<?> value = state;
    for (Field field : question.path()) {
      if (!Views.isMap(value)) {
        return unsupported(value);
      }
      Crdt<?> inner = Views.field(value, field);
      if (inner == null) {
        return StepResult.of(ViewUpdates.wrongField(value, field));
      }
      value = inner;
    }
    DataType<Crdt<?>> type = DataTypes.of(value);
    boolean isView = requested != value.type() && value.type().isCellBased();
    if (question.what() instanceof Question.OfAnyType shared) {
      return switch (shared.kind()) {
        case WHOLE -> isView ? ViewReads.read(value) : type.read(value);
        case EXPIRY -> expiryTime(value, question.path().size());
      };
    }
    OperationResult answer =
        isView ? ViewReads.answer(value, question.what()) : type.answer(value, question.what());
    return answer == null ? unsupported(value) : answer;
  }

  @Override
  public StepResult result(Update update, Crdt<?> before, Crdt<?> after) {
    return Handlers.result(update, before, after);
  }

  private static OperationResult expiryTime(Crdt<?> value, int depth) {
    if (depth > 1) {
      return StepResult.of(UpdateRules.NESTED_FIELD_EXPIRY);
    }
    long timeMs = value.endMs();
    return new StepResult.Count(timeMs == Deadlines.NEVER ? 0 : timeMs);
  }

  private static OperationResult unsupported(Crdt<?> value) {
    return StepResult.of(UpdateRules.unsupported(value.type()));
  }
}
