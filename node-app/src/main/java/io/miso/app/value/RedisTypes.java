package io.miso.app.value;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.TypeViews;
import io.miso.sdk.binding.CrdtKind;
import java.util.Arrays;
import java.util.Optional;

/** The types that only the Redis port creates. The SDK has no kinds for them, so commands use their {@link TypeViews views}. */
public final class RedisTypes {
  private RedisTypes() {}

  /** Returns the type that nodes or files call by this name, or nothing if it is another type. */
  public static Optional<CrdtType> named(String name) {
    return Arrays.stream(CrdtType.values())
        .filter(type ->
            type.isCellBased() && (type.name().equals(name) || type.label().equals(name)))
        .findFirst();
  }

  /** Returns the kind under which the SDK reads a type. */
  public static CrdtKind view(CrdtType type) {
    return CrdtKind.valueOf(TypeViews.listed(type).name());
  }
}
