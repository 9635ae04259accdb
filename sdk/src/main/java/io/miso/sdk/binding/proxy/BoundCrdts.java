package io.miso.sdk.binding.proxy;

import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.proxy.Place.Way;

/** The proxies of an object or a map. */
abstract class BoundCrdts<K> implements DataTypes.Proxies<K> {

  /** Those of an object, whatever way their operations go. */
  abstract static class OfObject<W extends Way> extends BoundCrdts<String>
      implements DataTypes.ObjectProxies {

    final W way;
    final String objectId;

    OfObject(W way, String objectId) {
      this.way = way;
      this.objectId = objectId;
    }

    @Override
    public final Place place(String name, CrdtKind kind) {
      return Place.of(way, new CrdtRef(objectId, name, kind));
    }
  }
}
