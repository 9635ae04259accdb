package io.miso.node.engine.types;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.operation.Update;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** Selects the {@link DataType} of a CRDT. This is the node's only {@code switch} over {@link CrdtType}. */
public final class DataTypes {

  /** The protobuf field of a type's content is this number plus the type's number. */
  public static final int FIRST_TYPE_FIELD = 10;

  private static final Map<CrdtType, DataType<Crdt<?>>> BY_TYPE = new EnumMap<>(CrdtType.class);
  private static final Map<CrdtState.TypeCase, DataType<Crdt<?>>> BY_FIELD =
      new EnumMap<>(CrdtState.TypeCase.class);

  static {
    for (CrdtType type : CrdtType.values()) {
      @SuppressWarnings("unchecked") // callers pass only states of the type that they selected
      DataType<Crdt<?>> behaviour = (DataType<Crdt<?>>) create(type);
      BY_TYPE.put(type, behaviour);
      BY_FIELD.put(
          Objects.requireNonNull(
              CrdtState.TypeCase.forNumber(FIRST_TYPE_FIELD + type.number()),
              "state.proto has no field for " + type),
          behaviour);
    }
  }

  private DataTypes() {}

  private static DataType<?> create(CrdtType type) {
    return switch (type) {
      case GCOUNTER -> new CounterType.GrowOnly();
      case PNCOUNTER -> new CounterType.PositiveNegative();
      case BOUNDED_COUNTER -> new BoundedCounterType();
      case GSET -> new SetType.GrowOnly();
      case OR_SET -> new SetType.AddWins();
      case RW_SET -> new SetType.RemoveWins();
      case MV_REGISTER -> new RegisterType.MultiValue();
      case LWW_REGISTER -> new RegisterType.LastWriterWins();
      case MAX_REGISTER -> new RegisterType.Max();
      case MIN_REGISTER -> new RegisterType.Min();
      case EW_FLAG -> new FlagType.EnableWins();
      case DW_FLAG -> new FlagType.DisableWins();
      case OR_MAP -> new MapType();
      case COUNTING_REGISTER, COUNTING_MAP -> new CountingType(type);
      case SORTED_SET -> new SortedSetType();
      case LIST -> new ListType();
      case LOG -> new LogType();
      case HYPER_LOG_LOG -> new HyperLogLogType();
      case DOCUMENT -> new DocumentType();
    };
  }

  /** Returns the behaviour of a type. Its methods throw {@link ClassCastException} for a state of another type. */
  public static DataType<Crdt<?>> of(CrdtType type) {
    return Objects.requireNonNull(BY_TYPE.get(type));
  }

  public static DataType<Crdt<?>> of(Crdt<?> state) {
    return of(state.type());
  }

  /** Like {@link DataType#isBlind}, for an update that may have a TTL. */
  public static boolean isBlind(CrdtType type, Update update) {
    return update instanceof Update.Lasting withTtl
        ? isBlind(type, withTtl.update())
        : of(type).isBlind(update);
  }

  /**
   * Returns the type that can decode a state.
   *
   * @throws IllegalArgumentException if this node does not know the type
   */
  public static DataType<Crdt<?>> of(CrdtState encoded) {
    DataType<Crdt<?>> type = BY_FIELD.get(encoded.getTypeCase());
    if (type == null) {
      throw new IllegalArgumentException("unknown CRDT type in a state");
    }
    return type;
  }
}
