package io.miso.node.engine.read;

import io.miso.crdt.Crdt;
import io.miso.crdt.Value;
import io.miso.node.engine.watch.LargeSets;
import java.util.List;
import java.util.function.Consumer;

/** The differences of a large set. */
final class SetCursor extends DifferenceCursor<Value> {

  @Override
  void forEachChanged(Crdt<?> before, Crdt<?> after, Consumer<Value> action) {
    LargeSets.forEachChanged(before, after, action);
  }

  @Override
  long weight(Value item) {
    return item.weight();
  }

  @Override
  List<Value> ordered(Crdt<?> state) {
    return LargeSets.ordered(state);
  }

  @Override
  boolean shows(Crdt<?> state, Value element) {
    return LargeSets.contains(state, element);
  }

  @Override
  boolean add(DifferenceSink sink, Crdt<?> state, Value element) {
    return sink.element(element, shows(state, element));
  }
}
