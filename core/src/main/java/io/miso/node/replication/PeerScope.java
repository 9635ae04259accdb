package io.miso.node.replication;

import io.miso.node.engine.Engine;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.table.Durability;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionDiscoveryStrategy;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.StartupPace;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.stream.Liveness;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The dependencies shared by all peer actors of a node.
 *
 * @param rows receives the membership records that peers send
 * @param liveness creates the failure detector for one peer
 * @param firstRound completes when a function need no longer wait for the first discovery round;
 *     always completes within a bounded time
 */
public record PeerScope(
    NodeSettings settings,
    NodeClock clock,
    FunctionDirectory directory,
    FunctionDiscoveryStrategy.Receiver rows,
    Engine objects,
    Supplier<Liveness> liveness,
    Function<String, CompletionStage<Void>> firstRound,
    StartupPace pace,
    Durability durability,
    LimitCounts limits,
    HeapRoom heap,
    PeerEvents events) {}
