package io.miso.node.site;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;

/**
 * An uplink as one of its ends sees it, after the handshake.
 *
 * @param isToParent true on the child's end
 * @param site the name of the site at the other end
 */
public record SiteLink(boolean isToParent, String site, Grant grant, UplinkTerms terms) {

  /** Returns the {@linkplain SiteNames key} of the site at the other end. */
  public String key() {
    return isToParent ? SiteNames.PARENT : site;
  }

  /**
   * Returns a hash of the child's name and grant, which is equal at both ends and never 0. A position across an uplink holds only under the same hash.
   *
   * @param ownSite the name of this end's site
   */
  public long scope(String ownSite) {
    long hash = Hashing.xxh3_64()
        .hashStream()
        .putString(isToParent ? ownSite : site)
        .putByteArray(grant.encode().toByteArray())
        .getAsLong();
    return hash == 0 ? 1 : hash;
  }

  /** Returns the objects and keys whose states this end may send. */
  public Prefixes outgoing() {
    return isToParent ? grant.writable() : grant.readable();
  }

  /** Returns true if this end may send the whole of an object. */
  public boolean maySend(ObjectKey object) {
    return isToParent ? grant.mayWrite(object) : grant.mayRead(object);
  }

  /** Returns true if this end may send a name; see {@link Prefixes#matches(ObjectKey, String)}. */
  public boolean maySend(ObjectKey object, String name) {
    return grant.covers(object.function()) && outgoing().matches(object, name);
  }

  public boolean maySend(CrdtKey key) {
    return isToParent ? grant.mayWrite(key) : grant.mayRead(key);
  }

  /** Returns true if the other end may send the whole of an object. */
  public boolean mayReceive(ObjectKey object) {
    return isToParent ? grant.mayRead(object) : grant.mayWrite(object);
  }

  public boolean mayReceive(CrdtKey key) {
    return isToParent ? grant.mayRead(key) : grant.mayWrite(key);
  }
}
