package io.miso.sdk.binding.proxy;

import io.miso.sdk.CrdtEntry;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.OpResult;
import org.jspecify.annotations.Nullable;

/**
 * The value at a place as it was read, which is asked for by its type.
 *
 * @param value null where it carries no content any more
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
