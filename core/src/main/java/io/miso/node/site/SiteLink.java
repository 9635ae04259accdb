package io.miso.node.site;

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

  /** Returns the ids of the objects whose states this end may send. */
  public Prefixes outgoing() {
    return isToParent ? grant.writable() : grant.readable();
  }

  public boolean maySend(ObjectKey object) {
    return isToParent ? grant.mayWrite(object) : grant.mayRead(object);
  }

  public boolean mayReceive(ObjectKey object) {
    return isToParent ? grant.mayRead(object) : grant.mayWrite(object);
  }
}
