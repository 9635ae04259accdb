package io.miso.node.engine;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import java.util.Iterator;

/**
 * Figures about one database.
 *
 * @param crdts the number of CRDTs with content
 * @param evicted how many of them are only on disk
 * @param conflicts the number of names that hide a value of another type
 * @param expiring the number of names in memory that have a TTL; estimated from a sample if there are more than 1,000 names
 * @param meanTtlMs the mean TTL in that sample, or 0
 */
public record DatabaseFigures(
    int crdts, int evicted, int conflicts, long expiring, long meanTtlMs) {

  private static final int SAMPLE_SIZE = 1000;

  /** The names are in the order of their hashes, so the first ones are a random sample. */
  static DatabaseFigures of(ObjectCore object, int conflicts, long nowMs) {
    int sampled = 0;
    long expiring = 0;
    double totalTtlMs = 0;
    Iterator<CrdtHandle> names = object.replicas.onePerName();
    for (; sampled < SAMPLE_SIZE && names.hasNext(); sampled++) {
      long expiryMs = expiryMs(names.next());
      if (expiryMs != Deadlines.NEVER) {
        expiring++;
        totalTtlMs += Math.max(0, expiryMs - nowMs);
      }
    }
    return new DatabaseFigures(
        object.crdts(),
        object.replicas.evicted(),
        conflicts,
        expiring == 0 ? 0 : expiring * object.replicas.names() / sampled,
        expiring == 0 ? 0 : (long) (totalTtlMs / expiring));
  }

  /** The next event of a map can be the expiry of a field. A large map that is packed is not decoded to find that out. */
  private static long expiryMs(CrdtHandle replica) {
    Published state = replica.published();
    if (!state.isLive() || state.nextMs() == Deadlines.NEVER) {
      return Deadlines.NEVER;
    }
    boolean isMap = replica.type() == CrdtType.COUNTING_MAP || replica.type() == CrdtType.OR_MAP;
    return isMap && (state.isSmall() || !state.isPacked())
        ? state.transientState().endMs()
        : state.nextMs();
  }
}
