package io.miso.node.actor;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.miso.node.engine.object.ObjectCommand;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import java.util.function.Function;

/**
 * One Stateful Object, from a function's first write until it has been idle for two to three seconds. It is a child of its event loop's shard, and the parent of a
 * {@link CrdtActor} for each of its active CRDTs. {@link io.miso.node.engine.object.ActiveObject} has the logic.
 *
 * <ul>
 *   <li>{@link ObjectCommand.RunRequests} carries the states of peers, and the operations that have to wait behind them. If no request waits, the shard applies an
 *       operation without a message. That is safe because the shard, its objects and their CRDTs share one event loop.
 *   <li>{@link ObjectCommand.StartCrdt} spawns a child.
 *   <li>{@link ObjectCommand.SendChanges} is the debounce timer of the CRDTs that have no actor.
 *   <li>{@link ObjectCommand.CheckIdle} stops idle children each second. Once all have stopped, the shard sends {@link ObjectCommand.Stop}.
 * </ul>
 *
 * <p>A passivated object keeps its data, and its shard serves it. A failure of this actor or of a child stops the node.
 */
public final class StatefulObjectActor extends CoreActor<ObjectCommand> {

  public static Behavior<ObjectCommand> of(
      Function<Runner<ObjectCommand>, Core<ObjectCommand>> core) {
    return Behaviors.setup(context -> new StatefulObjectActor(context, core));
  }

  private StatefulObjectActor(
      ActorContext<ObjectCommand> context,
      Function<Runner<ObjectCommand>, Core<ObjectCommand>> core) {
    super(context, core);
  }
}
