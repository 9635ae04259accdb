package io.miso.node.operation;

import io.miso.crdt.CrdtType;

/** Which CRDTs of an object a watch is about. */
public sealed interface WatchedNames {

  /** All of them. */
  record Everything() implements WatchedNames {}

  /** One of them. */
  record One(String name, CrdtType type) implements WatchedNames {}

  /** Those whose names begin so. */
  record Prefix(String prefix) implements WatchedNames {}

  /** The name that it is about; empty where there may be several. */
  default String oneName() {
    return this instanceof One one ? one.name() : "";
  }

  /** Whether a CRDT of the object is one of those. */
  default boolean contains(CrdtKey key) {
    if (this instanceof One one) {
      return TypeViews.reaches(one.type(), key.type()) && key.name().equals(one.name());
    }
    return !(this instanceof Prefix prefix) || key.name().startsWith(prefix.prefix());
  }
}
