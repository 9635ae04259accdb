package io.miso.node.engine.object;

import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;

/** The rules for requests that need all names of an object or function. */
public final class Listing {
  /** The refusal of such a request while names are still arriving. */
  public static final Refused CATCHING_UP = new Refused(
      Reason.UNAVAILABLE,
      "",
      "this node is still receiving the function's data from other nodes, so the result would be incomplete; nothing was applied. Try again, or see 'miso status'");

  /** A list may always have this many evicted CRDTs. */
  public static final long MIN_LISTED = 100_000;

  private Listing() {}
}
