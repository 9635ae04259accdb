package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;

/**
 * The dependencies of function discovery.
 *
 * @param before the functions that continue to run from a previous node id, and those that the node
 *     holds at its start
 */
public record FunctionScope(
    NodeId self,
    long incarnation,
    FunctionRow before,
    NodeSettings settings,
    FunctionUses uses,
    FunctionDirectory directory,
    FailoverFunctions failover,
    FunctionDiscoveryStrategy strategy,
    LimitCounts limits) {}
