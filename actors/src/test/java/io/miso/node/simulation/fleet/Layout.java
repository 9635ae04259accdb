package io.miso.node.simulation.fleet;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;

/**
 * Maps the objects of a plan to the CRDTs that the nodes store.
 *
 * @param isKeys true if an object's CRDTs are keys of one database, which start with the object's id
 */
record Layout(boolean isKeys) {
  private static final char AFTER_ID = '#';
  private static final ObjectKey DATABASE = ObjectKey.database(Fleet.FUNCTION, 0);

  CrdtKey key(ObjectKey object, String name, CrdtType type) {
    return isKeys
        ? new CrdtKey(DATABASE, object.objectId() + AFTER_ID + name, type)
        : new CrdtKey(object, name, type);
  }

  /** Returns the planned object of a name. */
  static ObjectKey object(ObjectKey stored, String name) {
    return stored.equals(DATABASE)
        ? Fleet.object(name.substring(0, name.indexOf(AFTER_ID)))
        : stored;
  }

  static ObjectKey object(CrdtKey key) {
    return object(key.object(), key.name());
  }

  /** Returns the grant that the nodes get for a planned one. The prefixes of objects remain for the channels. */
  Grant grant(Grant planned) {
    return new Grant(
        planned.functions(), prefixes(planned.readable()), prefixes(planned.writable()));
  }

  private Prefixes prefixes(Prefixes planned) {
    return isKeys ? planned.union(Prefixes.ofKeys(planned.list())) : planned;
  }
}
