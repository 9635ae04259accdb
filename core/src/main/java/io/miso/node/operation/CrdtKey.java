package io.miso.node.operation;

import io.miso.crdt.CrdtType;
import org.jspecify.annotations.Nullable;

/** Identity of a CRDT: (function, object id, name, type). */
public record CrdtKey(ObjectKey object, String name, CrdtType type) {

  /**
   * Returns a hash that is the same in every run, unlike an enum's. Hash tables then iterate in the
   * same order, so a simulation can be replayed.
   */
  @Override
  public int hashCode() {
    return 31 * (31 * object.hashCode() + name.hashCode()) + type.number();
  }

  /**
   * Implemented explicitly, because every operation looks up its CRDT by key. The generated method
   * compares the object first, which is slower.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof CrdtKey key
            && type == key.type
            && name.equals(key.name)
            && object.equals(key.object));
  }

  /** For logs and messages: {@code ORSet 'name' of function 'f', object 'o'}. */
  @Override
  public String toString() {
    return type.label() + " '" + name + "' of " + object;
  }
}
