package io.miso.node.engine.read;

import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import org.jspecify.annotations.Nullable;

/** Takes the differences of a set or map. A method returns false if it has no room for its item, which is then offered again later. */
public interface DifferenceSink {
  /** Announces that the following items replace all earlier ones. */
  void begin();

  boolean element(Value element, boolean isPresent);

  /** Takes a field with its value, which is null if the field was removed. */
  boolean field(Field field, @Nullable OperationResult value);
}
