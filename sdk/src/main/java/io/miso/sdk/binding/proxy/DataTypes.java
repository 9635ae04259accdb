package io.miso.sdk.binding.proxy;

import io.miso.sdk.BoundedCounter;
import io.miso.sdk.CrdtChange;
import io.miso.sdk.Crdts;
import io.miso.sdk.DWFlag;
import io.miso.sdk.EWFlag;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.GCounter;
import io.miso.sdk.GSet;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.MVRegister;
import io.miso.sdk.MapValue;
import io.miso.sdk.MaxRegister;
import io.miso.sdk.MinRegister;
import io.miso.sdk.ORMap;
import io.miso.sdk.ORSet;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.PNCounter;
import io.miso.sdk.RWSet;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.OpResult;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The getters of each data type: for its proxy, for its value in a change, and for its value in a map. The static methods reach the same getters
 * from a {@link CrdtKind}, for tools that learn the type at run time; their elements are of the type {@link Element}.
 */
public final class DataTypes {
  private static final ElementType<Element> ANY = ElementType.ELEMENT;

  private DataTypes() {}

  /** Returns the proxy that the type's getter returns. */
  public static <K> Object proxy(Crdts<K> crdts, K key, CrdtKind kind) {
    return getters(kind).open(crdts, key);
  }

  /** Reads the whole value. */
  public static <K> CompletionStage<?> read(Crdts<K> crdts, K key, CrdtKind kind) {
    return getters(kind).readAsync(crdts, key);
  }

  public static Object value(MapValue<Element> map, Element key, CrdtKind kind) {
    return getters(kind).inMap().apply(map, key);
  }

  public static Object value(CrdtChange change, CrdtKind kind) {
    return getters(kind).inChange().apply(change);
  }

  /** Does not compile until a type has all its public getters. */
  private static Getters<?> getters(CrdtKind kind) {
    return switch (kind) {
      case MV_REGISTER ->
        new Getters<MVRegister<Element>>(
            (crdts, key) -> crdts.getMVRegister(key, ANY),
            MVRegister::getValueAsync,
            (map, key) -> map.getMVRegister(key, ANY),
            change -> change.getMVRegister(ANY));
      case OR_SET ->
        new Getters<ORSet<Element>>(
            (crdts, key) -> crdts.getORSet(key, ANY),
            ORSet::getValueAsync,
            (map, key) -> map.getORSet(key, ANY),
            change -> change.getORSet(ANY));
      case GSET ->
        new Getters<GSet<Element>>(
            (crdts, key) -> crdts.getGSet(key, ANY),
            GSet::getValueAsync,
            (map, key) -> map.getGSet(key, ANY),
            change -> change.getGSet(ANY));
      case GCOUNTER ->
        new Getters<GCounter>(
            Crdts::getGCounter,
            GCounter::getValueAsync,
            MapValue::getGCounter,
            CrdtChange::getGCounter);
      case PNCOUNTER ->
        new Getters<PNCounter>(
            Crdts::getPNCounter,
            PNCounter::getValueAsync,
            MapValue::getPNCounter,
            CrdtChange::getPNCounter);
      case EW_FLAG ->
        new Getters<EWFlag>(
            Crdts::getEWFlag, EWFlag::getValueAsync, MapValue::getEWFlag, CrdtChange::getEWFlag);
      case OR_MAP ->
        new Getters<ORMap<Element>>(
            (crdts, key) -> crdts.getORMap(key, ANY),
            ORMap::getValueAsync,
            (map, key) -> map.getORMap(key, ANY),
            change -> change.getORMap(ANY));
      case DW_FLAG ->
        new Getters<DWFlag>(
            Crdts::getDWFlag, DWFlag::getValueAsync, MapValue::getDWFlag, CrdtChange::getDWFlag);
      case LWW_REGISTER ->
        new Getters<LWWRegister<Element>>(
            (crdts, key) -> crdts.getLWWRegister(key, ANY),
            LWWRegister::getValueAsync,
            (map, key) -> map.getLWWRegister(key, ANY),
            change -> change.getLWWRegister(ANY));
      case MAX_REGISTER ->
        new Getters<MaxRegister<Element>>(
            (crdts, key) -> crdts.getMaxRegister(key, ANY),
            MaxRegister::getValueAsync,
            (map, key) -> map.getMaxRegister(key, ANY),
            change -> change.getMaxRegister(ANY));
      case MIN_REGISTER ->
        new Getters<MinRegister<Element>>(
            (crdts, key) -> crdts.getMinRegister(key, ANY),
            MinRegister::getValueAsync,
            (map, key) -> map.getMinRegister(key, ANY),
            change -> change.getMinRegister(ANY));
      case RW_SET ->
        new Getters<RWSet<Element>>(
            (crdts, key) -> crdts.getRWSet(key, ANY),
            RWSet::getValueAsync,
            (map, key) -> map.getRWSet(key, ANY),
            change -> change.getRWSet(ANY));
      case BOUNDED_COUNTER ->
        new Getters<BoundedCounter>(
            (crdts, key) -> ((ObjectCrdts) (Crdts<?>) crdts).getBoundedCounter((String) key),
            BoundedCounter::getValueAsync,
            (map, key) -> {
              throw new IllegalArgumentException("a map cannot contain a BoundedCounter");
            },
            CrdtChange::getBoundedCounter);
    };
  }

  private record Getters<P>(
      BiFunction<Crdts<Object>, Object, P> proxy,
      Function<P, CompletionStage<?>> read,
      BiFunction<MapValue<Element>, Element, Object> inMap,
      Function<CrdtChange, Object> inChange) {

    @SuppressWarnings("unchecked") // the key has the container's key type
    <K> P open(Crdts<K> crdts, K key) {
      return proxy.apply((Crdts<Object>) crdts, Objects.requireNonNull(key));
    }

    <K> CompletionStage<?> readAsync(Crdts<K> crdts, K key) {
      return read.apply(open(crdts, key));
    }
  }

  /** Creates the proxies in an object or a map. */
  interface Proxies<K> extends Crdts<K> {
    Place place(K key, CrdtKind kind);

    @Override
    default GCounter getGCounter(K key) {
      return new BoundCounter(place(key, CrdtKind.GCOUNTER));
    }

    @Override
    default PNCounter getPNCounter(K key) {
      return new BoundCounter(place(key, CrdtKind.PNCOUNTER));
    }

    @Override
    default <E> GSet<E> getGSet(K key, ElementType<E> type) {
      return new BoundSet<>(place(key, CrdtKind.GSET), type);
    }

    @Override
    default <E> ORSet<E> getORSet(K key, ElementType<E> type) {
      return new BoundSet<>(place(key, CrdtKind.OR_SET), type);
    }

    @Override
    default <E> RWSet<E> getRWSet(K key, ElementType<E> type) {
      return new BoundSet<>(place(key, CrdtKind.RW_SET), type);
    }

    @Override
    default <E> MVRegister<E> getMVRegister(K key, ElementType<E> type) {
      return new BoundRegister.Several<>(place(key, CrdtKind.MV_REGISTER), type);
    }

    @Override
    default <E> LWWRegister<E> getLWWRegister(K key, ElementType<E> type) {
      return new BoundRegister<>(place(key, CrdtKind.LWW_REGISTER), type);
    }

    @Override
    default <E> MaxRegister<E> getMaxRegister(K key, ElementType<E> type) {
      return new BoundRegister<>(place(key, CrdtKind.MAX_REGISTER), type);
    }

    @Override
    default <E> MinRegister<E> getMinRegister(K key, ElementType<E> type) {
      return new BoundRegister<>(place(key, CrdtKind.MIN_REGISTER), type);
    }

    @Override
    default EWFlag getEWFlag(K key) {
      return new BoundFlag(place(key, CrdtKind.EW_FLAG));
    }

    @Override
    default DWFlag getDWFlag(K key) {
      return new BoundFlag(place(key, CrdtKind.DW_FLAG));
    }

    @Override
    default <J> ORMap<J> getORMap(K key, ElementType<J> keys) {
      return new BoundORMap<>(place(key, CrdtKind.OR_MAP), keys);
    }
  }

  /** Creates the proxies of the types that a map cannot hold. */
  interface ObjectProxies extends Proxies<String>, ObjectCrdts {
    @Override
    default BoundedCounter getBoundedCounter(String name) {
      return new BoundCounter(place(name, CrdtKind.BOUNDED_COUNTER));
    }
  }

  /** Decodes a value that was read. */
  interface Value extends CrdtChange {
    Place place();

    /** Returns the undecoded value, after checking its type. */
    OpResult of(CrdtKind asked);

    @Override
    default long getGCounter() {
      return of(CrdtKind.GCOUNTER).count();
    }

    @Override
    default long getPNCounter() {
      return of(CrdtKind.PNCOUNTER).count();
    }

    @Override
    default long getBoundedCounter() {
      return of(CrdtKind.BOUNDED_COUNTER).count();
    }

    @Override
    default <E> Set<E> getGSet(ElementType<E> type) {
      return place().all(of(CrdtKind.GSET), type);
    }

    @Override
    default <E> Set<E> getORSet(ElementType<E> type) {
      return place().all(of(CrdtKind.OR_SET), type);
    }

    @Override
    default <E> Set<E> getRWSet(ElementType<E> type) {
      return place().all(of(CrdtKind.RW_SET), type);
    }

    @Override
    default <E> Set<E> getMVRegister(ElementType<E> type) {
      return place().all(of(CrdtKind.MV_REGISTER), type);
    }

    @Override
    default <E> Optional<E> getLWWRegister(ElementType<E> type) {
      return place().first(of(CrdtKind.LWW_REGISTER), type);
    }

    @Override
    default <E> Optional<E> getMaxRegister(ElementType<E> type) {
      return place().first(of(CrdtKind.MAX_REGISTER), type);
    }

    @Override
    default <E> Optional<E> getMinRegister(ElementType<E> type) {
      return place().first(of(CrdtKind.MIN_REGISTER), type);
    }

    @Override
    default boolean getEWFlag() {
      return of(CrdtKind.EW_FLAG).flag();
    }

    @Override
    default boolean getDWFlag() {
      return of(CrdtKind.DW_FLAG).flag();
    }

    @Override
    default <K> MapValue<K> getORMap(ElementType<K> keys) {
      return new ReadMap<>(place(), keys, of(CrdtKind.OR_MAP).entries());
    }
  }

  /** Decodes the fields of a map that was read. */
  interface Fields<K> extends MapValue<K> {
    CrdtChange at(K key, CrdtKind kind);

    @Override
    default long getGCounter(K key) {
      return at(key, CrdtKind.GCOUNTER).getGCounter();
    }

    @Override
    default long getPNCounter(K key) {
      return at(key, CrdtKind.PNCOUNTER).getPNCounter();
    }

    @Override
    default <E> Set<E> getGSet(K key, ElementType<E> type) {
      return at(key, CrdtKind.GSET).getGSet(type);
    }

    @Override
    default <E> Set<E> getORSet(K key, ElementType<E> type) {
      return at(key, CrdtKind.OR_SET).getORSet(type);
    }

    @Override
    default <E> Set<E> getRWSet(K key, ElementType<E> type) {
      return at(key, CrdtKind.RW_SET).getRWSet(type);
    }

    @Override
    default <E> Set<E> getMVRegister(K key, ElementType<E> type) {
      return at(key, CrdtKind.MV_REGISTER).getMVRegister(type);
    }

    @Override
    default <E> Optional<E> getLWWRegister(K key, ElementType<E> type) {
      return at(key, CrdtKind.LWW_REGISTER).getLWWRegister(type);
    }

    @Override
    default <E> Optional<E> getMaxRegister(K key, ElementType<E> type) {
      return at(key, CrdtKind.MAX_REGISTER).getMaxRegister(type);
    }

    @Override
    default <E> Optional<E> getMinRegister(K key, ElementType<E> type) {
      return at(key, CrdtKind.MIN_REGISTER).getMinRegister(type);
    }

    @Override
    default boolean getEWFlag(K key) {
      return at(key, CrdtKind.EW_FLAG).getEWFlag();
    }

    @Override
    default boolean getDWFlag(K key) {
      return at(key, CrdtKind.DW_FLAG).getDWFlag();
    }

    @Override
    default <J> MapValue<J> getORMap(K key, ElementType<J> innerKeys) {
      return at(key, CrdtKind.OR_MAP).getORMap(innerKeys);
    }
  }
}
