package io.miso.sdk;

/**
 * The sites whose nodes {@link StatefulObject#sync} or a {@link Delivery} waits for. A cluster
 * without uplinks is one site, so all scopes mean the same there.
 *
 * <p>If a scope includes other sites, a requested number of nodes counts only theirs, and the
 * report lists only their acknowledgements. Without a number, it also lists the local site's peers.
 * A whole site can be missing or unreachable. It then has one entry, with an empty node id and the
 * name {@code site NAME} or {@code parent site}. If the object stays in the local site, the parent
 * is missing.
 *
 * <p>With a node of a release without sites, any scope but {@link #SITE} fails with
 * {@link MisoException.InvalidRequest}, and nothing is sent.
 */
public enum SyncScope {
  /** The nodes of the local node's site. This is the default. */
  SITE,
  /** The nodes of that site and of its parent. */
  PARENT,
  /** The nodes of every site that replicates the object. */
  ALL
}
