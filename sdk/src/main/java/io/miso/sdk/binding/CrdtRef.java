package io.miso.sdk.binding;

import io.miso.sdk.Names;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a CRDT of a binding's function. The constructor throws
 * {@link io.miso.sdk.MisoException.InvalidRequest} if the id or name is empty or is not well-formed
 * Unicode.
 */
public record CrdtRef(String objectId, String name, CrdtKind kind) {

  /** The session protocol's field name for an object id. */
  public static final String OBJECT_ID = "object_id";

  /** The session protocol's field name for a CRDT name. */
  public static final String NAME = "name";

  public CrdtRef {
    Names.require(OBJECT_ID, objectId);
    Names.require(NAME, name);
  }

  /**
   * Implemented explicitly, like {@link #equals}, because bootstrapping a record's generated
   * methods takes a significant part of a function's startup time.
   */
  @Override
  public int hashCode() {
    return 31 * (31 * objectId.hashCode() + name.hashCode()) + kind.hashCode();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CrdtRef ref
        && name.equals(ref.name)
        && objectId.equals(ref.objectId)
        && kind == ref.kind;
  }
}
