package io.miso.sdk.binding.proxy;

import io.miso.sdk.CrdtEntry;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.OpResult;
import org.jspecify.annotations.Nullable;

/**
 * The value at a place as it was read, which is asked for by its type.
 *
 * @param value null where it carries no content any more
 */
record BoundChange(Place place, @Nullable OpResult value) implements DataTypes.Value {

  @Override
  public CrdtEntry crdt() {
    return new CrdtEntry(place.root().name(), place.root().kind().name());
  }

  @Override
  public boolean isDeleted() {
    return value == null;
  }

  @Override
  public String toString() {
    return place + " = " + value;
  }

  @Override
  public OpResult of(CrdtKind asked) {
    if (asked != place.kind()) {
      throw new MisoException.WrongType(place + " is not of type " + asked.label());
    }
    return value == null ? asked.emptyValue() : value.told();
  }
}
