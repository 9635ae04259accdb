package io.miso.node.recovery.aside;

import io.miso.grpc.node.v1.SetAsideRequest;
import io.miso.node.operation.CrdtKey;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The values to which a request applies. Each component narrows the selection unless it is empty. */
record Selection(String function, String objectId, Set<String> names) {
  static Selection of(SetAsideRequest request) {
    return new Selection(
        request.getFunction(), request.getObjectId(), Set.copyOf(request.getNamesList()));
  }

  boolean includes(CrdtKey key) {
    return includes(key.object().function(), key.object().objectId(), key.name());
  }

  boolean includes(String itsFunction, String itsObjectId, String name) {
    return (function.isEmpty() || function.equals(itsFunction))
        && (objectId.isEmpty() || objectId.equals(itsObjectId))
        && (names.isEmpty() || names.contains(name));
  }

  /** Returns those of the requested names that some keys have. */
  List<String> namesAmong(Stream<CrdtKey> keys) {
    return keys.map(CrdtKey::name).filter(names::contains).distinct().toList();
  }
}
