package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.Difference;
import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Value;
import io.miso.sdk.Element;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes to a large set or map that the reader has not taken yet. Each element or field has
 * one entry, however often it changed.
 */
final class Differences implements Supplier<Feed.Event> {

  private final OpResultCodec codec;
  private final Map<Element, Boolean> elements = new LinkedHashMap<>();

  /** The current value of each changed field; null if it was removed. */
  private final Map<Field, @Nullable Result> fields = new LinkedHashMap<>();

  /** The parts of a field that continues in the next difference. */
  private final Parts parts = new Parts();

  private boolean isBeginning;
  private @Nullable CrdtRef crdt;

  Differences(OpResultCodec codec) {
    this.codec = codec;
  }

  /** Sets the CRDT that the differences belong to. */
  Differences of(CrdtRef large) {
    crdt = large;
    return this;
  }

  void add(Difference next) {
    begin(next.getBeginning());
    put(next.getRemovedList(), false);
    put(next.getAddedList(), true);
    next.getRemovedFieldsList().forEach(field -> fields.put(field, null));
    int whole = next.getChangedFieldsCount() - (next.getFieldUnfinished() ? 1 : 0);
    for (Entry entry : next.getChangedFieldsList().subList(0, whole)) {
      fields.put(entry.getField(), parts.joined(entry.getValue()));
    }
    if (next.getFieldUnfinished()) {
      parts.add(next.getChangedFields(whole).getValue());
    }
  }

  void add(Differences next) {
    begin(next.isBeginning);
    elements.putAll(next.elements);
    fields.putAll(next.fields);
  }

  private void begin(boolean anew) {
    if (anew) {
      elements.clear();
      fields.clear();
      isBeginning = true;
    }
  }

  private void put(List<Value> values, boolean isIn) {
    values.forEach(value -> elements.put(ElementCodec.decode(value), isIn));
  }

  @Override
  public Feed.Event get() {
    CrdtRef large = Objects.requireNonNull(crdt);
    return large.kind().family() == CrdtKind.Family.MAP
        ? new Feed.FieldsDiffer(large, isBeginning, values())
        : new Feed.Differs(large, isBeginning, elements);
  }

  private Map<Op.Field, @Nullable OpResult> values() {
    Map<Op.Field, @Nullable OpResult> values = new LinkedHashMap<>();
    fields.forEach((field, value) ->
        values.put(OpResultCodec.field(field), value == null ? null : codec.value(value)));
    return values;
  }
}
