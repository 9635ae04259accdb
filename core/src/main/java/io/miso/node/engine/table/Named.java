package io.miso.node.engine.table;

import org.jspecify.annotations.Nullable;

/** An entry of a {@link NameTable}. Entries are compared by identity. This is a class because each probe checks the type, which is slow for an interface. */
public abstract class Named {
  private final int hash;

  Named(int hash) {
    this.hash = hash;
  }

  abstract boolean hasName(String name);

  /** Depends only on the object's id and the name, so that a simulation visits a set of entries in the same order in every run. */
  @Override
  public final int hashCode() {
    return hash;
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return this == other;
  }
}
