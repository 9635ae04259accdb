package io.miso.sdk;

/**
 * The identity of a node in the cluster.
 *
 * @param nodeId the node's unique id, 32 hex digits; empty if this entry stands for a whole site
 *     that is missing or unreachable (see {@link SyncScope})
 * @param name the node's label, or its id if the local node has never been connected to it
 * @param address the node's address as {@code host:port}
 */
public record NodeInfo(String nodeId, String name, String address) {}
