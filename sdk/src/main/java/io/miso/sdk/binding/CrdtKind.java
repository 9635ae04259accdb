package io.miso.sdk.binding;

import java.util.List;
import java.util.Set;

/**
 * The data types and their properties. The constants have the order and the names of the session protocol's. Their getters are in {@code
 * proxy.DataTypes}.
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
      "BoundedCounter", Family.COUNTER, Trait.NON_NEGATIVE, Trait.NO_EXPIRY, Trait.NOT_IN_MAPS);

  /** The types that have the same form of value. */
  public enum Family {
    COUNTER(new OpResult.Count(0)),
    FLAG(new OpResult.Flag(false)),
    SET(new OpResult.Values(List.of())),
    REGISTER(new OpResult.Values(List.of())),
    MULTI_VALUE_REGISTER(new OpResult.Values(List.of())),
    MAP(new OpResult.Entries(List.of()));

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
    NOT_IN_MAPS
  }

  private final String label;
  private final Family family;
  private final Set<Trait> traits;

  CrdtKind(String label, Family family, Trait... traits) {
    this.label = label;
    this.family = family;
    this.traits = Set.of(traits);
  }

  /** Returns the name used in messages, which is also the name of the type's interface. */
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
}
