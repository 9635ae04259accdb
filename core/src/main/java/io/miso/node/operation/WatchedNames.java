package io.miso.node.operation;

import io.miso.crdt.CrdtType;

/** The CRDTs of an object that a watch covers. */
public sealed interface WatchedNames {

  /**
   * All of them.
   *
   * @param collections see {@link TypeViews#listed(CrdtType, boolean)}
   */
  record Everything(boolean collections) implements WatchedNames {
    public Everything() {
      this(false);
    }
  }

  /** One of them. */
  record One(String name, CrdtType type) implements WatchedNames {}

  /**
   * The CRDTs whose names start with the prefix.
   *
   * @param collections see {@link TypeViews#listed(CrdtType, boolean)}
   */
  record Prefix(String prefix, boolean collections) implements WatchedNames {
    public Prefix(String prefix) {
      this(prefix, false);
    }
  }

  /** Returns the type under which the watch reports a CRDT of the stored type. Read the state as that type. */
  default CrdtType reportedType(CrdtType stored) {
    if (this instanceof One one) {
      return one.type();
    }
    return TypeViews.listed(
        stored,
        this instanceof Prefix prefix ? prefix.collections() : ((Everything) this).collections());
  }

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
