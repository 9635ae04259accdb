package io.miso.node.engine.object;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.site.SitePermit;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The objects and keys that a node's site certificate lets it read but not change. The parent would not accept
 * a local write to one, so the replicas would diverge. Those outside the grant stay in the site,
 * and are writable. Thread-safe.
 *
 * @param permit returns the current permit, which a renewed certificate may change
 */
public record ReadOnlyObjects(Supplier<Optional<SitePermit>> permit) {
  public static final ReadOnlyObjects NONE = new ReadOnlyObjects(Optional::empty);

  /** Returns the refusal of a write if the CRDT is read-only. */
  public Optional<Refused> refusal(CrdtKey key) {
    SitePermit own = permit.get().orElse(null);
    if (own == null || own.grant().mayWrite(key) || !own.grant().mayRead(key)) {
      return Optional.empty();
    }
    return Optional.of(refused(own, key.object(), "this key"));
  }

  /** Returns the refusal of a change to all of an object, if any part of it is read-only. */
  public Optional<Refused> refusal(ObjectKey object) {
    return permit
        .get()
        .filter(own -> own.grant().hasReadOnlyPart(object))
        .map(own -> refused(own, object, "some keys"));
  }

  /** @param part describes the keys, if only they are read-only */
  private static Refused refused(SitePermit own, ObjectKey object, String part) {
    boolean isWhole = !own.grant().writable().matches(object, "") && own.grant().mayRead(object);
    return new Refused(
        Reason.NOT_ALLOWED,
        "",
        "not allowed: the certificate of site '" + own.site() + "' makes "
            + (isWhole ? "" : part + " of ") + "object '" + object.objectId()
            + "' read-only; change it at the parent site");
  }
}
