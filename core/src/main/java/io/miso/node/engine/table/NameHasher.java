package io.miso.node.engine.table;

import org.jspecify.annotations.Nullable;

/** Remembers the hash of the last name, because a request looks its name up many times. Each event loop has its own instance. */
public final class NameHasher {
  private @Nullable ObjectReplicas lastObject;
  private String lastName = "";
  private int lastHash;

  /** Returns {@link ObjectReplicas#hash(String)}. */
  @SuppressWarnings({"ReferenceEquality", "StringEquality"}) // an equal name is only hashed again
  public int hash(ObjectReplicas object, String name) {
    if (name != lastName || object != lastObject) {
      lastObject = object;
      lastName = name;
      lastHash = object.hash(name);
    }
    return lastHash;
  }
}
