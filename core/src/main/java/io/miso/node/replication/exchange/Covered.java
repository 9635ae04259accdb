package io.miso.node.replication.exchange;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The scope of a sync.
 *
 * @param crdt one CRDT of the object, or null for all of them
 * @param onlyLocalWrites true if the peer need not have the states that this node joined from
 *     others, which can save visiting every replica
 */
public record Covered(ObjectKey object, @Nullable CrdtKey crdt, boolean onlyLocalWrites)
    implements Predicate<CrdtKey> {
  public Covered(ObjectKey object, @Nullable CrdtKey crdt) {
    this(object, crdt, false);
  }

  public static Covered localWrites(ObjectKey object) {
    return new Covered(object, null, true);
  }

  public static Covered all(ObjectKey object) {
    return new Covered(object, null);
  }

  public static Covered only(CrdtKey crdt) {
    return new Covered(crdt.object(), crdt);
  }

  /** Returns the name of the CRDT, or the empty name for the whole object. */
  public String name() {
    return crdt == null ? "" : crdt.name();
  }

  @Override
  public boolean test(CrdtKey key) {
    return crdt == null ? key.object().equals(object) : key.equals(crdt);
  }
}
