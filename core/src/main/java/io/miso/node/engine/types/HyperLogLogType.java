package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.HyperLogLog;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The HyperLogLog. It hashes the {@linkplain ByteStrings#bytes bytes} of an element, as {@code PFADD} does. */
final class HyperLogLogType extends CellType<HyperLogLog> {

  private final UpdateHandler<HyperLogLog> add = UpdateHandler.<HyperLogLog, Update.SetAdd>of(
      Effect.WRITE, (state, update, replica, scope) -> {
        scope.limits().checkValue(update.element());
        return state.add(replica, List.of(ByteStrings.bytes(update.element())));
      });

  private final UpdateHandler<HyperLogLog> merge =
      UpdateHandler.<HyperLogLog, Update.MergeRegisters>of(
          Effect.WRITE, (state, update, replica, scope) -> {
            try {
              return state.merge(replica, ByteStrings.bytes(update.registers()));
            } catch (IllegalArgumentException e) {
              throw new RefusedException(
                  Reason.INVALID, "registers", String.valueOf(e.getMessage()));
            }
          });

  HyperLogLogType() {
    super(HyperLogLog.empty());
  }

  @Override
  public @Nullable UpdateHandler<HyperLogLog> handler(Update update) {
    if (update instanceof Update.OfSketch sketch) {
      return switch (sketch.kind()) {
        case MERGE -> merge;
      };
    }
    if (!(update instanceof Update.OfSet set)) {
      return null;
    }
    return switch (set.kind()) {
      case ADD -> add;
      case ADD_NEW, REMOVE -> null;
    };
  }

  @Override
  public boolean isBlind(Update update) {
    return update instanceof Update.SetAdd;
  }

  @Override
  public OperationResult read(HyperLogLog state) {
    return new StepResult.Count(state.count());
  }

  @Override
  public @Nullable OperationResult answer(HyperLogLog state, Question.What question) {
    return question instanceof Question.Count ? read(state) : null;
  }

  @Override
  public OptionalInt size(HyperLogLog state) {
    return OptionalInt.empty();
  }

  @Override
  public void describe(HyperLogLog state, JsonGenerator json) throws IOException {
    json.writeNumber(state.count());
  }
}
