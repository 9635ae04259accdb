package io.miso.sdk.binding.proxy;

import io.miso.sdk.ElementType;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.proxy.Place.Way;

/** The proxies of an object or a map. */
abstract class BoundCrdts<K> implements CrdtKind.Proxies<K> {

  abstract Place place(K key, CrdtKind kind);

  @Override
  public final Object proxy(K key, CrdtKind kind, ElementType<?> elements) {
    return Families.proxy(place(key, kind), elements);
  }

  /** The proxies of an object, for any {@link Way} of sending their operations. */
  abstract static class OfObject extends BoundCrdts<String> implements CrdtKind.ObjectProxies {

    final Way way;
    final String objectId;

    OfObject(Way way, String objectId) {
      this.way = way;
      this.objectId = objectId;
    }

    @Override
    final Place place(String name, CrdtKind kind) {
      return Place.of(way, new CrdtRef(objectId, name, kind));
    }
  }
}
