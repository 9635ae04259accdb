package io.miso.node.operation;

import io.miso.crdt.CrdtType;
import java.util.List;

/**
 * The SDKs have no classes for the {@linkplain CrdtType#isCellBased cell-based} types. They use such a CRDT through a <em>view</em>: an operation or
 * watch that names the view's type reaches the CRDT.
 */
public final class TypeViews {
  private static final List<CrdtType> REGISTER = List.of(CrdtType.LWW_REGISTER);
  private static final List<CrdtType> REGISTER_OR_COUNTER =
      List.of(CrdtType.LWW_REGISTER, CrdtType.PNCOUNTER);
  private static final List<CrdtType> MAP = List.of(CrdtType.OR_MAP);

  private TypeViews() {}

  /** Returns the views of a type, starting with the {@link #listed} one. A type that the SDKs know has none. */
  public static List<CrdtType> of(CrdtType type) {
    return switch (type) {
      case COUNTING_REGISTER -> REGISTER_OR_COUNTER;
      case COUNTING_MAP, SORTED_SET -> MAP;
      case LIST, LOG, HYPER_LOG_LOG -> REGISTER;
      default -> List.of();
    };
  }

  /** Returns the type under which an SDK finds a CRDT in lists and in watches of several names. */
  public static CrdtType listed(CrdtType type) {
    List<CrdtType> views = of(type);
    return views.isEmpty() ? type : views.get(0);
  }

  /** Returns true if a request for one type can reach a CRDT of the stored type. */
  public static boolean reaches(CrdtType requested, CrdtType stored) {
    return requested == stored || of(stored).contains(requested);
  }
}
