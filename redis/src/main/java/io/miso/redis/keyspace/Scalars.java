package io.miso.redis.keyspace;

import io.miso.crdt.Amounts;
import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.DWFlag;
import io.miso.crdt.Document;
import io.miso.crdt.EWFlag;
import io.miso.crdt.GCounter;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.MVRegister;
import io.miso.crdt.MaxRegister;
import io.miso.crdt.MinRegister;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.operation.Update;
import io.miso.redis.resp.RedisException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the counters, registers and flags of SDKs as strings, and adds to their counters. */
public final class Scalars {

  private Scalars() {}

  /** Returns the value of a counter, register, flag or document, or null for any other type. Of an MVRegister's concurrent values, it returns the greatest. */
  public static @Nullable Value valueOf(Crdt<?> state) {
    return switch (state.type()) {
      case PNCOUNTER -> number(((PNCounter) state).exactValue());
      case GCOUNTER -> number(((GCounter) state).exactValue());
      case BOUNDED_COUNTER -> number(((BoundedCounter) state).exactValue());
      case LWW_REGISTER -> ((LWWRegister) state).value().orElse(null);
      case DOCUMENT -> ((Document) state).value().orElse(null);
      case MAX_REGISTER -> ((MaxRegister) state).value().orElse(null);
      case MIN_REGISTER -> ((MinRegister) state).value().orElse(null);
      case MV_REGISTER ->
        ((MVRegister) state).values().stream().max(Comparator.naturalOrder()).orElse(null);
      case EW_FLAG -> Value.of(((EWFlag) state).value());
      case DW_FLAG -> Value.of(((DWFlag) state).value());
      default -> null;
    };
  }

  private static Value number(BigInteger value) {
    return Amounts.of(new BigDecimal(value));
  }

  /**
   * Returns the updates that add an amount to a counter.
   *
   * @throws RedisException if the type is not a PNCounter or GCounter, or the amount would decrease a GCounter
   */
  public static List<Update> additions(CrdtType type, long amount) {
    if (type != CrdtType.PNCOUNTER && (type != CrdtType.GCOUNTER || amount < 0)) {
      throw RedisException.wrongType();
    }
    if (amount == Long.MIN_VALUE) {
      return List.of(new Update.CounterSubtract(Long.MAX_VALUE), new Update.CounterSubtract(1));
    }
    if (amount == 0) {
      return List.of();
    }
    return List.of(
        amount > 0 ? new Update.CounterAdd(amount) : new Update.CounterSubtract(-amount));
  }
}
