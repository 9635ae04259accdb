package io.miso.node.session;

import io.miso.crdt.Crdt;
import io.miso.crdt.Field;
import io.miso.grpc.session.v1.Difference;
import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.Result;
import io.miso.node.engine.watch.LargeMaps;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.Tellings.Telling;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The differences of a map with many fields. A field is sent with its whole value. A value that
 * does not fit into one part continues in the following parts.
 */
final class MapDifferences extends Differences<Field> {

  /** A field that is sent in parts, and the remainder of its value. */
  private record Begun(io.miso.grpc.session.v1.Field field, Telling value) {

    void addTo(Difference.Builder told) {
      told.addChangedFields(entry(field, value.next(FrameRoom.FULL_BYTES)))
          .setFieldUnfinished(!value.isOver());
    }
  }

  private @Nullable Begun begun;

  @Override
  void forEachChanged(Crdt<?> before, Crdt<?> after, Consumer<Field> action) {
    LargeMaps.forEachChanged(before, after, action);
  }

  @Override
  long weight(Field item) {
    return item.key().weight();
  }

  @Override
  List<Field> ordered(Crdt<?> state) {
    return LargeMaps.ordered(state);
  }

  @Override
  boolean shows(Crdt<?> state, Field field) {
    return LargeMaps.shows(state, field);
  }

  @Override
  boolean add(Difference.Builder told, Crdt<?> state, Field name) {
    io.miso.grpc.session.v1.Field field = ResultCodec.encode(name);
    if (!shows(state, name)) {
      boolean isTold = hasRoom(field.getSerializedSize() + ITEM_BYTES);
      if (isTold) {
        told.addRemovedFields(field);
      }
      return isTold;
    }
    Telling value = new Telling(LargeMaps.read(state, name));
    @Nullable Result whole = value.whole(FrameRoom.FULL_BYTES);
    if (whole == null) {
      return addBeginning(told, new Begun(field, value));
    }
    Entry entry = entry(field, whole);
    boolean isTold = hasRoom(entry.getSerializedSize() + ITEM_BYTES);
    if (isTold) {
      told.addChangedFields(entry);
    }
    return isTold;
  }

  private boolean addBeginning(Difference.Builder told, Begun field) {
    boolean isTold = hasRoom(FrameRoom.FULL_BYTES);
    if (isTold) {
      field.addTo(told);
      begun = field;
    }
    return isTold;
  }

  @Override
  boolean isInsideField() {
    return begun != null && !begun.value().isOver();
  }

  @Override
  Difference restOfField() {
    Difference.Builder told = Difference.newBuilder();
    if (begun != null) {
      begun.addTo(told);
    }
    return told.build();
  }

  private static Entry entry(io.miso.grpc.session.v1.Field field, Result value) {
    return Entry.newBuilder().setField(field).setValue(value).build();
  }
}
