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

  /**
   * The documents that a query returns, in all objects of the watched object's function. An event without a state means that a document has left the result.
   *
   * @param query without a cursor, and not a count
   */
  record Matching(Query query) implements WatchedNames {
    public Matching {
      if (query.isCount() || !query.cursor().isEmpty()) {
        throw new IllegalArgumentException("a live query can neither count nor have a cursor");
      }
    }
  }

  /** Returns the type under which the watch reports a CRDT of the stored type. Read the state as that type. */
  default CrdtType reportedType(CrdtType stored) {
    if (this instanceof One one) {
      return one.type();
    }
    return TypeViews.listed(
        stored,
        this instanceof Prefix prefix
            ? prefix.collections()
            : this instanceof Everything all && all.collections());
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
