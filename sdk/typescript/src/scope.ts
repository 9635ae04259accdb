import { InvalidRequest } from "./errors";
import { SyncScope as WireScope } from "./generated/miso/node/v1/node";

/**
 * The sites whose nodes `sync` or a delivery waits for: the node's own site, its parent site too, or every site that replicates
 * the object. Without uplinks, all three mean the same.
 */
export type SyncScope = "site" | "parent" | "all";

/** Returns the scope for a request. The site is the default, and is not sent. */
export function encodeScope(scope: SyncScope = "site"): WireScope | undefined {
  switch (scope) {
    case "site":
      return undefined;
    case "parent":
      return WireScope.SYNC_SCOPE_PARENT;
    case "all":
      return WireScope.SYNC_SCOPE_ALL;
    default:
      throw new InvalidRequest("scope", 'scope: must be "site", "parent" or "all"');
  }
}
