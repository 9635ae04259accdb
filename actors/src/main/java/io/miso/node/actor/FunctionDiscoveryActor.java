package io.miso.node.actor;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import java.util.function.Function;

/**
 * Function discovery: the one actor of a node that knows which nodes run each function, and therefore which peers get its changes.
 * {@link io.miso.node.function.FunctionsCore} has the logic.
 *
 * <ul>
 *   <li>Local events, such as {@link DiscoveryCommand.Register} and {@link DiscoveryCommand.Used}, change this node's membership record, which the actor sends to the peers.
 *   <li>{@link DiscoveryCommand.MergeTable} brings the records of the other nodes.
 *   <li>{@link DiscoveryCommand.Check} is the timer that ends leases and removes absent nodes.
 * </ul>
 *
 * <p>After each change the actor publishes an immutable view, so a write finds its peers without a message.
 */
public final class FunctionDiscoveryActor extends CoreActor<DiscoveryCommand> {

  public static Behavior<DiscoveryCommand> of(
      Function<Runner<DiscoveryCommand>, Core<DiscoveryCommand>> core) {
    return Behaviors.setup(context -> new FunctionDiscoveryActor(context, core));
  }

  private FunctionDiscoveryActor(
      ActorContext<DiscoveryCommand> context,
      Function<Runner<DiscoveryCommand>, Core<DiscoveryCommand>> core) {
    super(context, core);
  }
}
