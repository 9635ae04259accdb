package io.miso.sdk.binding.proxy;

import io.miso.sdk.CrdtEntry;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.OpResult;
import org.jspecify.annotations.Nullable;

/**
 * A value that was read, with a getter for each type.
 *
 * @param value null if the CRDT or field no longer has content
 */
record BoundChange(Place place, @Nullable OpResult value) implements CrdtKind.Value {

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
  public Object decode(CrdtKind kind, ElementType<?> elements) {
    if (kind != place.kind()) {
      throw new MisoException.WrongType(place + " is not of type " + kind.label());
    }
    return Families.decode(place, value == null ? kind.emptyValue() : value.told(), elements);
  }
}
