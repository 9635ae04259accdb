package io.miso.node.engine;

import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.site.SitePermit;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The objects that a node's site certificate lets it read but not change. The parent would not accept
 * a local write to one, so the replicas would diverge. Objects outside the grant stay in the site,
 * and are writable. Thread-safe.
 *
 * @param permit returns the current permit, which a renewed certificate may change
 */
public record ReadOnlyObjects(Supplier<Optional<SitePermit>> permit) {
  public static final ReadOnlyObjects NONE = new ReadOnlyObjects(Optional::empty);

  /** Returns the refusal of a write if the object is read-only. */
  Optional<Refused> refusal(ObjectKey object) {
    SitePermit own = permit.get().orElse(null);
    if (own == null || own.grant().mayWrite(object) || !own.grant().mayRead(object)) {
      return Optional.empty();
    }
    return Optional.of(new Refused(
        Reason.NOT_ALLOWED,
        "",
        "not allowed: the certificate of site '" + own.site() + "' makes object '"
            + object.objectId() + "' read-only; change it at the parent site"));
  }
}
