package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The string and the hash of the Redis port. SDKs use them only through their {@linkplain Views views}. */
final class CountingType extends CellType<Crdt<?>> {

  CountingType(CrdtType type) {
    super(type.empty());
  }

  @Override
  public @Nullable UpdateHandler<Crdt<?>> handler(Update update) {
    return null;
  }

  @Override
  public OperationResult read(Crdt<?> state) {
    return ViewReads.read(state);
  }

  @Override
  public @Nullable OperationResult answer(Crdt<?> state, Question.What question) {
    return ViewReads.answer(state, question);
  }

  @Override
  public OptionalInt size(Crdt<?> state) {
    return state instanceof CountingMap map ? OptionalInt.of(map.size()) : OptionalInt.empty();
  }

  @Override
  public void describe(Crdt<?> state, JsonGenerator json) throws IOException {
    if (state instanceof CountingMap) {
      JsonValues.writePairs(ViewReads.entries(state), "key", "value", json);
    } else {
      JsonValues.write(ViewReads.scalar(state), json);
    }
  }
}
