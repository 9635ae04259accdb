package io.miso.sdk.binding;

import io.miso.sdk.BoundedCounter;
import io.miso.sdk.CrdtChange;
import io.miso.sdk.CrdtList;
import io.miso.sdk.CrdtLog;
import io.miso.sdk.CrdtSortedSet;
import io.miso.sdk.Crdts;
import io.miso.sdk.DWFlag;
import io.miso.sdk.Document;
import io.miso.sdk.EWFlag;
import io.miso.sdk.ElementType;
import io.miso.sdk.GCounter;
import io.miso.sdk.GSet;
import io.miso.sdk.HyperLogLog;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.LogEntry;
import io.miso.sdk.MVRegister;
import io.miso.sdk.MapValue;
import io.miso.sdk.MaxRegister;
import io.miso.sdk.MinRegister;
import io.miso.sdk.ORMap;
import io.miso.sdk.ORSet;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.PNCounter;
import io.miso.sdk.Page;
import io.miso.sdk.RWSet;
import io.miso.sdk.ScoredMember;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Everything that this SDK knows about the individual data types: a constant with each type's family and traits, and the getters that are named
 * after it. All other code depends only on families and traits. The constants have the order and the names of the session protocol's.
 */
@SuppressWarnings("ImmutableEnumChecker") // Set.of and the empty values are immutable
public enum CrdtKind {
  MV_REGISTER("MVRegister", Family.MULTI_VALUE_REGISTER),
  OR_SET("ORSet", Family.SET),
  GSET("GSet", Family.SET, Trait.MONOTONIC),
  GCOUNTER("GCounter", Family.COUNTER, Trait.MONOTONIC, Trait.NON_NEGATIVE),
  PNCOUNTER("PNCounter", Family.COUNTER),
  EW_FLAG("EWFlag", Family.FLAG),
  OR_MAP("ORMap", Family.MAP),
  DW_FLAG("DWFlag", Family.FLAG),
  LWW_REGISTER("LWWRegister", Family.REGISTER),
  MAX_REGISTER("MaxRegister", Family.REGISTER, Trait.MONOTONIC),
  MIN_REGISTER("MinRegister", Family.REGISTER, Trait.MONOTONIC),
  RW_SET("RWSet", Family.SET, Trait.STORES_REMOVALS),
  BOUNDED_COUNTER(
      "BoundedCounter", Family.COUNTER, Trait.NON_NEGATIVE, Trait.NO_EXPIRY, Trait.NOT_IN_MAPS),
  SORTED_SET("SortedSet", Family.SORTED_SET, Trait.NOT_IN_MAPS, Trait.REVISION_1),
  LIST("List", Family.LIST, Trait.NOT_IN_MAPS, Trait.REVISION_1),
  APPEND_LOG("Log", Family.LOG, Trait.NOT_IN_MAPS, Trait.REVISION_1),
  HYPER_LOG_LOG("HyperLogLog", Family.HYPER_LOG_LOG, Trait.NOT_IN_MAPS, Trait.REVISION_1),
  DOCUMENT("Document", Family.DOCUMENT, Trait.NOT_IN_MAPS, Trait.REVISION_3);

  /** The types that have the same form of value. */
  public enum Family {
    COUNTER(new OpResult.Count(0)),
    FLAG(new OpResult.Flag(false)),
    SET(new OpResult.Values(List.of())),
    REGISTER(new OpResult.Values(List.of())),
    MULTI_VALUE_REGISTER(new OpResult.Values(List.of())),
    MAP(new OpResult.Entries(List.of())),
    SORTED_SET(OpResult.Items.NONE),
    LIST(OpResult.Items.NONE),
    LOG(OpResult.Items.NONE),
    HYPER_LOG_LOG(new OpResult.Count(0)),
    DOCUMENT(new OpResult.Values(List.of()));

    private final OpResult emptyValue;

    Family(OpResult emptyValue) {
      this.emptyValue = emptyValue;
    }
  }

  /** How a type differs from the rest of its family. */
  public enum Trait {
    /** Only a deletion can undo a write. */
    MONOTONIC,
    NON_NEGATIVE,
    /** Removing an absent element is a write, which wins over concurrent additions. */
    STORES_REMOVALS,
    NO_EXPIRY,
    NOT_IN_MAPS,
    /** A node of an earlier protocol revision does not offer the type to SDKs. */
    REVISION_1,
    REVISION_3
  }

  private final String label;
  private final Family family;
  private final Set<Trait> traits;

  CrdtKind(String label, Family family, Trait... traits) {
    this.label = label;
    this.family = family;
    this.traits = Set.of(traits);
  }

  /** Returns the name used in messages and in the type's getters. */
  public String label() {
    return label;
  }

  public Family family() {
    return family;
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  /** Returns the value of a CRDT that was never written. */
  public OpResult emptyValue() {
    return family.emptyValue;
  }

  /** The getters of the proxies in an object or a map. */
  @SuppressWarnings("unchecked") // a proxy has the element type that it was given
  public interface Proxies<K> extends Crdts<K> {
    /** Returns the proxy of the type's family. */
    Object proxy(K key, CrdtKind kind, ElementType<?> elements);

    @Override
    default GCounter getGCounter(K key) {
      return (GCounter) proxy(key, GCOUNTER, ElementType.ELEMENT);
    }

    @Override
    default PNCounter getPNCounter(K key) {
      return (PNCounter) proxy(key, PNCOUNTER, ElementType.ELEMENT);
    }

    @Override
    default <E> GSet<E> getGSet(K key, ElementType<E> type) {
      return (GSet<E>) proxy(key, GSET, type);
    }

    @Override
    default <E> ORSet<E> getORSet(K key, ElementType<E> type) {
      return (ORSet<E>) proxy(key, OR_SET, type);
    }

    @Override
    default <E> RWSet<E> getRWSet(K key, ElementType<E> type) {
      return (RWSet<E>) proxy(key, RW_SET, type);
    }

    @Override
    default <E> MVRegister<E> getMVRegister(K key, ElementType<E> type) {
      return (MVRegister<E>) proxy(key, MV_REGISTER, type);
    }

    @Override
    default <E> LWWRegister<E> getLWWRegister(K key, ElementType<E> type) {
      return (LWWRegister<E>) proxy(key, LWW_REGISTER, type);
    }

    @Override
    default <E> MaxRegister<E> getMaxRegister(K key, ElementType<E> type) {
      return (MaxRegister<E>) proxy(key, MAX_REGISTER, type);
    }

    @Override
    default <E> MinRegister<E> getMinRegister(K key, ElementType<E> type) {
      return (MinRegister<E>) proxy(key, MIN_REGISTER, type);
    }

    @Override
    default EWFlag getEWFlag(K key) {
      return (EWFlag) proxy(key, EW_FLAG, ElementType.ELEMENT);
    }

    @Override
    default DWFlag getDWFlag(K key) {
      return (DWFlag) proxy(key, DW_FLAG, ElementType.ELEMENT);
    }

    @Override
    default <J> ORMap<J> getORMap(K key, ElementType<J> keys) {
      return (ORMap<J>) proxy(key, OR_MAP, keys);
    }
  }

  /** The getters of the types that a map cannot hold. */
  @SuppressWarnings("unchecked") // a proxy has the element type that it was given
  public interface ObjectProxies extends Proxies<String>, ObjectCrdts {
    @Override
    default BoundedCounter getBoundedCounter(String name) {
      return (BoundedCounter) proxy(name, BOUNDED_COUNTER, ElementType.ELEMENT);
    }

    @Override
    default <E> CrdtSortedSet<E> getSortedSet(String name, ElementType<E> type) {
      return (CrdtSortedSet<E>) proxy(name, SORTED_SET, type);
    }

    @Override
    default <E> CrdtList<E> getList(String name, ElementType<E> type) {
      return (CrdtList<E>) proxy(name, LIST, type);
    }

    @Override
    default <E> CrdtLog<E> getLog(String name, int maxLength, ElementType<E> type) {
      return ((Cappable<E>) proxy(name, APPEND_LOG, type)).capped(maxLength);
    }

    @Override
    default <E> HyperLogLog<E> getHyperLogLog(String name, ElementType<E> type) {
      return (HyperLogLog<E>) proxy(name, HYPER_LOG_LOG, type);
    }

    @Override
    default <T> Document<T> getDocument(String name, ElementType<T> type) {
      return (Document<T>) proxy(name, DOCUMENT, type);
    }
  }

  /** The proxy of a log, which starts without a cap. */
  public interface Cappable<E> extends CrdtLog<E> {
    CrdtLog<E> capped(int maxLength);
  }

  /** The getters of a value that was read. */
  @SuppressWarnings("unchecked") // a value has the element type that it was decoded with
  public interface Value extends CrdtChange {
    /** Checks the type, and returns the value in the form of its family. */
    Object decode(CrdtKind kind, ElementType<?> elements);

    @Override
    default long getGCounter() {
      return (long) decode(GCOUNTER, ElementType.ELEMENT);
    }

    @Override
    default long getPNCounter() {
      return (long) decode(PNCOUNTER, ElementType.ELEMENT);
    }

    @Override
    default long getBoundedCounter() {
      return (long) decode(BOUNDED_COUNTER, ElementType.ELEMENT);
    }

    @Override
    default <E> Set<E> getGSet(ElementType<E> type) {
      return (Set<E>) decode(GSET, type);
    }

    @Override
    default <E> Set<E> getORSet(ElementType<E> type) {
      return (Set<E>) decode(OR_SET, type);
    }

    @Override
    default <E> Set<E> getRWSet(ElementType<E> type) {
      return (Set<E>) decode(RW_SET, type);
    }

    @Override
    default <E> Set<E> getMVRegister(ElementType<E> type) {
      return (Set<E>) decode(MV_REGISTER, type);
    }

    @Override
    default <E> Optional<E> getLWWRegister(ElementType<E> type) {
      return (Optional<E>) decode(LWW_REGISTER, type);
    }

    @Override
    default <E> Optional<E> getMaxRegister(ElementType<E> type) {
      return (Optional<E>) decode(MAX_REGISTER, type);
    }

    @Override
    default <E> Optional<E> getMinRegister(ElementType<E> type) {
      return (Optional<E>) decode(MIN_REGISTER, type);
    }

    @Override
    default boolean getEWFlag() {
      return (boolean) decode(EW_FLAG, ElementType.ELEMENT);
    }

    @Override
    default boolean getDWFlag() {
      return (boolean) decode(DW_FLAG, ElementType.ELEMENT);
    }

    @Override
    default <K> MapValue<K> getORMap(ElementType<K> keys) {
      return (MapValue<K>) decode(OR_MAP, keys);
    }

    @Override
    default <E> Page<ScoredMember<E>> getSortedSet(ElementType<E> type) {
      return (Page<ScoredMember<E>>) decode(SORTED_SET, type);
    }

    @Override
    default <E> Page<E> getList(ElementType<E> type) {
      return (Page<E>) decode(LIST, type);
    }

    @Override
    default <E> Page<LogEntry<E>> getLog(ElementType<E> type) {
      return (Page<LogEntry<E>>) decode(APPEND_LOG, type);
    }

    @Override
    default long getHyperLogLog() {
      return (long) decode(HYPER_LOG_LOG, ElementType.ELEMENT);
    }

    @Override
    default <T> Optional<T> getDocument(ElementType<T> type) {
      return (Optional<T>) decode(DOCUMENT, type);
    }
  }

  /** The getters of the fields of a map that was read. */
  @SuppressWarnings("unchecked") // a value has the element type that it was decoded with
  public interface Fields<K> extends MapValue<K> {
    /** Returns the value of a field in the form of its family. */
    Object decode(K key, CrdtKind kind, ElementType<?> elements);

    @Override
    default long getGCounter(K key) {
      return (long) decode(key, GCOUNTER, ElementType.ELEMENT);
    }

    @Override
    default long getPNCounter(K key) {
      return (long) decode(key, PNCOUNTER, ElementType.ELEMENT);
    }

    @Override
    default <E> Set<E> getGSet(K key, ElementType<E> type) {
      return (Set<E>) decode(key, GSET, type);
    }

    @Override
    default <E> Set<E> getORSet(K key, ElementType<E> type) {
      return (Set<E>) decode(key, OR_SET, type);
    }

    @Override
    default <E> Set<E> getRWSet(K key, ElementType<E> type) {
      return (Set<E>) decode(key, RW_SET, type);
    }

    @Override
    default <E> Set<E> getMVRegister(K key, ElementType<E> type) {
      return (Set<E>) decode(key, MV_REGISTER, type);
    }

    @Override
    default <E> Optional<E> getLWWRegister(K key, ElementType<E> type) {
      return (Optional<E>) decode(key, LWW_REGISTER, type);
    }

    @Override
    default <E> Optional<E> getMaxRegister(K key, ElementType<E> type) {
      return (Optional<E>) decode(key, MAX_REGISTER, type);
    }

    @Override
    default <E> Optional<E> getMinRegister(K key, ElementType<E> type) {
      return (Optional<E>) decode(key, MIN_REGISTER, type);
    }

    @Override
    default boolean getEWFlag(K key) {
      return (boolean) decode(key, EW_FLAG, ElementType.ELEMENT);
    }

    @Override
    default boolean getDWFlag(K key) {
      return (boolean) decode(key, DW_FLAG, ElementType.ELEMENT);
    }

    @Override
    default <J> MapValue<J> getORMap(K key, ElementType<J> innerKeys) {
      return (MapValue<J>) decode(key, OR_MAP, innerKeys);
    }
  }
}
