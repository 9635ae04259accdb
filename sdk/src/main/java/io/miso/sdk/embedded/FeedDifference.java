package io.miso.sdk.embedded;

import io.miso.crdt.CrdtType;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.engine.read.DifferenceSink;
import io.miso.node.operation.OperationResult;
import io.miso.sdk.Element;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the differences of a set or map for one event. It throws a {@link io.miso.crdt.TooLargeException} before they fill the heap. */
final class FeedDifference implements DifferenceSink {
  private final Map<Element, Boolean> elements = new LinkedHashMap<>();
  private final Map<Op.Field, @Nullable OpResult> fields = new LinkedHashMap<>();
  private final DecodedSize held = DecodedSize.ofObjects();
  private boolean isBeginning;

  @Override
  public void begin() {
    isBeginning = true;
    elements.clear();
    fields.clear();
  }

  @Override
  public boolean element(Value element, boolean isPresent) {
    elements.put(Outcomes.element(held.hold(element)), isPresent);
    return true;
  }

  @Override
  public boolean field(Field field, @Nullable OperationResult value) {
    fields.put(
        Outcomes.field(field), value == null ? null : Outcomes.fieldValue(field, value, held));
    return true;
  }

  Feed.Event toEvent(CrdtRef crdt) {
    return NodeUpdates.type(crdt.kind()) == CrdtType.OR_MAP
        ? new Feed.FieldsDiffer(crdt, isBeginning, fields)
        : new Feed.Differs(crdt, isBeginning, elements);
  }
}
