package io.miso.node.engine.read;

import io.miso.crdt.Crdt;
import io.miso.crdt.Field;
import io.miso.node.engine.watch.LargeMaps;
import java.util.List;
import java.util.function.Consumer;

/** The differences of a map with many fields. A changed field has its whole value. */
final class MapCursor extends DifferenceCursor<Field> {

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
  boolean add(DifferenceSink sink, Crdt<?> state, Field name) {
    return sink.field(name, shows(state, name) ? LargeMaps.read(state, name) : null);
  }
}
