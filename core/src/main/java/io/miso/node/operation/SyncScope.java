package io.miso.node.operation;

/**
 * The sites whose nodes a sync or a delivery report waits for. A cluster without uplinks is one site, so all scopes mean the same there.
 *
 * <p>If a scope includes other sites, a requested number of nodes counts only theirs, and the result lists only their acknowledgements. A site
 * that cannot be reached appears among the unreachable nodes, and one that does not respond in time among the missing ones, with
 * an empty node id and the name {@code site NAME} or {@code parent site}.
 */
public enum SyncScope {
  /** The nodes of this site. */
  SITE,
  /** The nodes of this site and of its parent. */
  PARENT,
  /** The nodes of every site that replicates the object. */
  ALL
}
