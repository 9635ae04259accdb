package io.miso.node.actor;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.miso.node.engine.object.CrdtCommand;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import java.util.function.Function;

/**
 * One active CRDT with its debounce timer, a child of its {@link StatefulObjectActor}. {@link io.miso.node.engine.object.CrdtCore} has the logic.
 *
 * <ul>
 *   <li>The object's first unsent change starts the timer of its CRDT, and later changes do not delay it. After the replication interval,
 *       {@link CrdtCommand.SendChanges} passes the joined deltas to replication.
 *   <li>A bounded counter that lacks rights stashes its operations until {@link CrdtCommand.RightsFetched}. The messages about exchanges and invitations spread its
 *       rights among the nodes.
 *   <li>The parent sends {@link CrdtCommand.Stop} once the CRDT is idle, and has neither a running timer nor a wait for rights.
 * </ul>
 */
public final class CrdtActor extends CoreActor<CrdtCommand> {

  public static Behavior<CrdtCommand> of(Function<Runner<CrdtCommand>, Core<CrdtCommand>> core) {
    return Behaviors.setup(context -> new CrdtActor(context, core));
  }

  private CrdtActor(
      ActorContext<CrdtCommand> context, Function<Runner<CrdtCommand>, Core<CrdtCommand>> core) {
    super(context, core);
  }
}
