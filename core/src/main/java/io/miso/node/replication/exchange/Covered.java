package io.miso.node.replication.exchange;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a sync is about.
 *
 * @param crdt one of the object; null for all of them
 */
public record Covered(ObjectKey object, @Nullable CrdtKey crdt) implements Predicate<CrdtKey> {

  public static Covered all(ObjectKey object) {
    return new Covered(object, null);
  }

  public static Covered only(CrdtKey crdt) {
    return new Covered(crdt.object(), crdt);
  }

  @Override
  public boolean test(CrdtKey key) {
    return crdt == null ? key.object().equals(object) : key.equals(crdt);
  }
}
