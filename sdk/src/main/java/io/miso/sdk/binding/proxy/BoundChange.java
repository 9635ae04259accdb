package io.miso.sdk.binding.proxy;

import io.miso.sdk.CrdtChange;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.ElementType;
import io.miso.sdk.MapValue;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.OpResult;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The value at a place as it was read, which is asked for by its type.
 *
 * @param value null where it carries no content any more
 */
record BoundChange(Place place, @Nullable OpResult value) implements CrdtChange {

  @Override
  public CrdtEntry crdt() {
    return new CrdtEntry(place.root().name(), place.root().kind().name());
  }

  @Override
  public boolean isDeleted() {
    return value == null;
  }

  @Override
  public long getGCounter() {
    return of(CrdtKind.GCOUNTER).count();
  }

  @Override
  public long getPNCounter() {
    return of(CrdtKind.PNCOUNTER).count();
  }

  @Override
  public long getBoundedCounter() {
    return of(CrdtKind.BOUNDED_COUNTER).count();
  }

  @Override
  public <E> Set<E> getGSet(ElementType<E> type) {
    return place.all(of(CrdtKind.GSET), type);
  }

  @Override
  public <E> Set<E> getORSet(ElementType<E> type) {
    return place.all(of(CrdtKind.OR_SET), type);
  }

  @Override
  public <E> Set<E> getRWSet(ElementType<E> type) {
    return place.all(of(CrdtKind.RW_SET), type);
  }

  @Override
  public <E> Set<E> getMVRegister(ElementType<E> type) {
    return place.all(of(CrdtKind.MV_REGISTER), type);
  }

  @Override
  public <E> Optional<E> getLWWRegister(ElementType<E> type) {
    return place.first(of(CrdtKind.LWW_REGISTER), type);
  }

  @Override
  public <E> Optional<E> getMaxRegister(ElementType<E> type) {
    return place.first(of(CrdtKind.MAX_REGISTER), type);
  }

  @Override
  public <E> Optional<E> getMinRegister(ElementType<E> type) {
    return place.first(of(CrdtKind.MIN_REGISTER), type);
  }

  @Override
  public boolean getEWFlag() {
    return of(CrdtKind.EW_FLAG).flag();
  }

  @Override
  public boolean getDWFlag() {
    return of(CrdtKind.DW_FLAG).flag();
  }

  @Override
  public <K> MapValue<K> getORMap(ElementType<K> keys) {
    return new ReadMap<>(place, keys, of(CrdtKind.OR_MAP).entries());
  }

  @Override
  public String toString() {
    return place + " = " + value;
  }

  private OpResult of(CrdtKind asked) {
    if (asked != place.kind()) {
      throw new MisoException.WrongType(place + " is not of type " + asked.label());
    }
    return value == null ? OpResult.absent(asked) : value.told();
  }
}
