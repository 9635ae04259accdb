package io.miso.node.operation;

import io.miso.crdt.CrdtType;

/** The CRDTs of an object that a watch covers. */
public sealed interface WatchedNames {

  /** All of them. */
  record Everything() implements WatchedNames {}

  /** One of them. */
  record One(String name, CrdtType type) implements WatchedNames {}

  /** The CRDTs whose names start with the prefix. */
  record Prefix(String prefix) implements WatchedNames {}

  /** Returns the watched name, or empty if the watch can cover several. */
  default String oneName() {
    return this instanceof One one ? one.name() : "";
  }

  /** Returns whether the watch covers a CRDT of the object. */
  default boolean contains(CrdtKey key) {
    if (this instanceof One one) {
      return TypeViews.reaches(one.type(), key.type()) && key.name().equals(one.name());
    }
    return !(this instanceof Prefix prefix) || key.name().startsWith(prefix.prefix());
  }
}
