package io.miso.node.operation;

import io.miso.crdt.CrdtType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A client can use a CRDT of a {@linkplain CrdtType#isCellBased cell-based} type through a <em>view</em>: an operation or watch that names the view's
 * type reaches the CRDT. Strings and hashes have only views. Earlier SDKs also need them for the {@linkplain #isCollection collections}.
 */
public final class TypeViews {
  private static final List<CrdtType> REGISTER = List.of(CrdtType.LWW_REGISTER);
  private static final List<CrdtType> REGISTER_OR_COUNTER =
      List.of(CrdtType.LWW_REGISTER, CrdtType.PNCOUNTER);
  private static final List<CrdtType> MAP = List.of(CrdtType.OR_MAP);

  /**
   * A cell-based type, for tools that know types only by name.
   *
   * @param listedName the enum name of the {@link #listed} view
   * @param hasCounters true if its value, or each value in it, accepts counter updates while it is an integer
   */
  public record StoredType(String label, String listedName, boolean hasCounters) {}

  private TypeViews() {}

  /** Returns the cell-based type with an enum name or label, or nothing for any other name. */
  public static Optional<StoredType> named(String name) {
    return Arrays.stream(CrdtType.values())
        .filter(type ->
            type.isCellBased() && (type.name().equals(name) || type.label().equals(name)))
        .findFirst()
        .map(type -> new StoredType(
            type.label(),
            listed(type).name(),
            type == CrdtType.COUNTING_REGISTER || type == CrdtType.COUNTING_MAP));
  }

  /** Returns the views of a type, starting with the {@link #listed} one. Only cell-based types have any. */
  public static List<CrdtType> of(CrdtType type) {
    return switch (type) {
      case COUNTING_REGISTER -> REGISTER_OR_COUNTER;
      case COUNTING_MAP, SORTED_SET -> MAP;
      case LIST, LOG, HYPER_LOG_LOG -> REGISTER;
      default -> List.of();
    };
  }

  /** Returns true for the cell-based types that have operations of their own: sorted set, list, log and HyperLogLog. */
  public static boolean isCollection(CrdtType type) {
    return switch (type) {
      case SORTED_SET, LIST, LOG, HYPER_LOG_LOG -> true;
      default -> false;
    };
  }

  /**
   * Returns the type under which a client finds a CRDT in lists and in watches of several names.
   *
   * @param collections true if the client knows the {@linkplain #isCollection collections}
   */
  public static CrdtType listed(CrdtType type, boolean collections) {
    return collections && isCollection(type) ? type : listed(type);
  }

  /** Like {@link #listed(CrdtType, boolean)}, for a client that does not know the collections. */
  public static CrdtType listed(CrdtType type) {
    List<CrdtType> views = of(type);
    return views.isEmpty() ? type : views.get(0);
  }

  /** Returns true if a request for one type can reach a CRDT of the stored type. */
  public static boolean reaches(CrdtType requested, CrdtType stored) {
    return requested == stored || of(stored).contains(requested);
  }
}
