package io.miso.node.engine.types;

import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;

/** Refusals of expiry operations. Most protect a peer whose older release would not apply the operation correctly. */
public final class ExpiryRefusals {
  public static final Refused NO_EXPIRY = unavailable(
      "cannot set an expiry time: a node of this cluster runs an older release without expiry; nothing was applied. Upgrade that node.");

  public static final Refused NO_FIELD_EXPIRY = unavailable(
      "cannot set an expiry time on a map field: a node of this cluster runs an older release without field expiry; nothing was applied. Upgrade that node.");

  static final Refused EXISTING_FIELD = unavailable(
      "cannot set an expiry time on a map field that was written without one while a node of this cluster runs release 0.2; nothing was applied."
          + " Finish the upgrade, or give the field its TTL with its first write (withTtl).");

  static final Refused NESTED_FIELD = new Refused(
      Reason.INVALID,
      "",
      "a field of a nested map cannot have its own expiry; use the top-level key");

  private ExpiryRefusals() {}

  private static Refused unavailable(String message) {
    return new Refused(Reason.UNAVAILABLE, "", message);
  }
}
