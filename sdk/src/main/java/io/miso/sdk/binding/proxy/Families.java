package io.miso.sdk.binding.proxy;

import io.miso.sdk.CrdtChange;
import io.miso.sdk.Crdts;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MapValue;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.OpResult;
import java.util.concurrent.CompletionStage;

/**
 * The proxy and the form of value of each {@link CrdtKind.Family}. The public methods are for tools that learn a type at run time. They take only
 * objects of this SDK, and their elements are of the type {@link Element}.
 */
public final class Families {

  private Families() {}

  static Placed<?> proxy(Place place, ElementType<?> elements) {
    return switch (place.kind().family()) {
      case COUNTER -> new BoundCounter(place);
      case FLAG -> new BoundFlag(place);
      case SET -> new BoundSet<>(place, elements);
      case REGISTER -> new BoundRegister<>(place, elements);
      case MULTI_VALUE_REGISTER -> new BoundRegister.Several<>(place, elements);
      case MAP -> new BoundORMap<>(place, elements);
      case SORTED_SET -> new BoundSortedSet<>(place, elements);
      case LIST -> new BoundList<>(place, elements);
      case LOG -> new BoundLog<>(place, elements, 0);
      case HYPER_LOG_LOG -> new BoundHyperLogLog<>(place, elements);
      case DOCUMENT -> new BoundDocument<>(place, elements);
    };
  }

  /** Returns the proxy that the type's getter returns. */
  public static <K> Object proxy(Crdts<K> crdts, K key, CrdtKind kind) {
    return ((CrdtKind.Proxies<K>) crdts).proxy(key, kind, ElementType.ELEMENT);
  }

  /** Reads the whole value, which is a {@link io.miso.sdk.Page} for a sorted set, list or log. */
  public static <K> CompletionStage<?> read(Crdts<K> crdts, K key, CrdtKind kind) {
    Placed<?> proxy = (Placed<?>) proxy(crdts, key, kind);
    return proxy.place().ask(Place.WHOLE, proxy::valueOf);
  }

  static Object decode(Place place, OpResult value, ElementType<?> elements) {
    return proxy(place, elements).valueOf(value);
  }

  /** Returns the value that the type's getter returns. */
  public static Object value(MapValue<Element> map, Element key, CrdtKind kind) {
    return ((CrdtKind.Fields<Element>) map).decode(key, kind, ElementType.ELEMENT);
  }

  /** Returns the value that the type's getter returns. */
  public static Object value(CrdtChange change, CrdtKind kind) {
    return ((CrdtKind.Value) change).decode(kind, ElementType.ELEMENT);
  }
}
