package io.miso.node.engine.loop;

import io.miso.node.runtime.Core;
import io.miso.node.runtime.EventLoop;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.util.function.Function;

/**
 * One of a node's event loops.
 *
 * @param count the number of all loops
 * @param starter starts an actor whose dispatcher is the loop
 */
public record LoopPlace(
    int index,
    int count,
    EventLoop loop,
    Function<Function<Runner<Runnable>, Core<Runnable>>, Mailbox<Runnable>> starter) {}
