package io.miso.node.session;

import io.miso.crdt.Crdt;
import io.miso.crdt.Value;
import io.miso.grpc.session.v1.Difference;
import io.miso.node.engine.watch.LargeSets;
import io.miso.node.session.frame.Values;
import java.util.List;
import java.util.function.Consumer;

/** The differences of a large set. */
final class SetDifferences extends Differences<Value> {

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
  boolean add(Difference.Builder told, Crdt<?> state, Value element) {
    io.miso.grpc.session.v1.Value encoded = Values.encode(element);
    if (!hasRoom(encoded.getSerializedSize() + ITEM_BYTES)) {
      return false;
    }
    if (shows(state, element)) {
      told.addAdded(encoded);
    } else {
      told.addRemoved(encoded);
    }
    return true;
  }
}
