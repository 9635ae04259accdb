package io.miso.crdt;

import java.util.Arrays;
import java.util.List;

/**
 * The data types. Their numbers are part of the wire protocol and the disk format and never change.
 */
@SuppressWarnings("ImmutableEnumChecker") // every Crdt is immutable
public enum CrdtType {
  /** A register that keeps every concurrently written value. */
  MV_REGISTER(0, "MVRegister", MVRegister.empty()),
  /** A set in which an add wins over a concurrent remove. */
  OR_SET(1, "ORSet", ORSet.empty()),
  /** A grow-only set, which can be deleted as a whole. */
  GSET(2, "GSet", GSet.empty()),
  /** A grow-only counter, which can be deleted. */
  GCOUNTER(3, "GCounter", GCounter.empty()),
  /** A counter that can be incremented and decremented. */
  PNCOUNTER(4, "PNCounter", PNCounter.empty()),
  /** A flag on which enable wins over a concurrent disable. */
  EW_FLAG(5, "EWFlag", EWFlag.empty()),
  /** A map from keys to values of these types. */
  OR_MAP(6, "ORMap", ORMap.empty()),
  /** A flag on which disable wins over a concurrent enable. */
  DW_FLAG(7, "DWFlag", DWFlag.empty()),
  /** A register that keeps the value with the highest timestamp. */
  LWW_REGISTER(8, "LWWRegister", LWWRegister.empty()),
  /** A register that keeps the greatest value written. */
  MAX_REGISTER(9, "MaxRegister", MaxRegister.empty()),
  /** A register that keeps the least value written. */
  MIN_REGISTER(10, "MinRegister", MinRegister.empty()),
  /** A set in which a remove wins over a concurrent add. */
  RW_SET(11, "RWSet", RWSet.empty()),
  /** A counter that refuses to fall below 0. */
  BOUNDED_COUNTER(12, "BoundedCounter", BoundedCounter.empty()),
  /** A register whose concurrent increments add up. */
  COUNTING_REGISTER(13, "CountingRegister", CountingRegister.empty()),
  /** A map of such registers. */
  COUNTING_MAP(14, "CountingMap", CountingMap.empty()),
  /** A set that is sorted by scores. */
  SORTED_SET(15, "SortedSet", ScoredSet.empty()),
  /** A list that keeps all concurrent insertions. */
  LIST(16, "List", ElementList.empty()),
  /** A log of entries that are ordered by id. */
  LOG(17, "Log", AppendLog.empty()),
  /** A sketch that estimates the number of distinct elements. */
  HYPER_LOG_LOG(18, "HyperLogLog", HyperLogLog.empty()),
  /** A JSON value whose parts merge. */
  DOCUMENT(19, "Document", Document.empty());

  private static final CrdtType[] BY_NUMBER = new CrdtType[Byte.MAX_VALUE];

  static {
    for (CrdtType type : values()) {
      BY_NUMBER[type.number] = type;
    }
  }

  private static final List<CrdtType> MAP_VALUES =
      Arrays.stream(values()).filter(CrdtType::isMapValue).toList();

  private final int number;
  private final String label;
  private final Crdt<?> empty;

  CrdtType(int number, String label, Crdt<?> empty) {
    this.number = number;
    this.label = label;
    this.empty = empty;
  }

  /** Returns the number that identifies this type on the wire and on disk. */
  public int number() {
    return number;
  }

  /** Returns the name used in messages and documentation, such as {@code ORSet}. */
  public String label() {
    return label;
  }

  /** Returns the empty state, the identity element of {@link Crdt#join}. */
  public Crdt<?> empty() {
    return empty;
  }

  /**
   * Returns true if an {@link ORMap} can hold this type. It cannot hold a type that needs its whole
   * state in every delta, a document, or a {@link CellBased} type.
   */
  public boolean isMapValue() {
    return this != BOUNDED_COUNTER && this != DOCUMENT && !isCellBased();
  }

  /** Returns true if the states of this type are {@link CellBased}. */
  public boolean isCellBased() {
    return empty instanceof CellBased;
  }

  static List<CrdtType> mapValues() {
    return MAP_VALUES;
  }

  /**
   * Returns true if a read can distinguish the store from one that was never written or was
   * deleted.
   */
  boolean shows(Store<?> store) {
    return shows((CausalCrdt<?, ?>) empty, store);
  }

  @SuppressWarnings("unchecked") // a type has one kind of store
  private static <T extends Store<T>> boolean shows(CausalCrdt<?, T> type, Store<?> store) {
    return type.shows((T) store);
  }

  Store<?> emptyStore() {
    return ((CausalCrdt<?, ?>) empty).store();
  }

  /**
   * Returns the type with the given number.
   *
   * @throws IllegalArgumentException if no type has that number
   */
  public static CrdtType ofNumber(int number) {
    if (number < 0 || number >= BY_NUMBER.length || BY_NUMBER[number] == null) {
      throw new IllegalArgumentException("no CRDT type has the number " + number);
    }
    return BY_NUMBER[number];
  }
}
