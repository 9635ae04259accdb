package io.miso.node.engine.object;

import java.util.Queue;

/** The messages of a Stateful Object's actor. */
public sealed interface ObjectCommand {

  /** Calls the handler of this message. */
  void applyTo(ActiveObject object);

  /** Runs requests in order. Later requests join the queue until the actor has emptied it. */
  record RunRequests(Queue<Request> requests) implements ObjectCommand {
    @Override
    public void applyTo(ActiveObject object) {
      object.run(requests);
    }
  }

  /** Starts the child actor of a CRDT. */
  record StartCrdt(CrdtCore crdt) implements ObjectCommand {
    @Override
    public void applyTo(ActiveObject object) {
      object.spawn(crdt);
    }
  }

  /** The debounce timer of the object's passivated CRDTs has fired. */
  record SendChanges(Debouncer changes) implements ObjectCommand {
    @Override
    public void applyTo(ActiveObject object) {
      changes.expire();
    }
  }

  /** Stops the idle children, and passivates the object if it is idle too. */
  record CheckIdle() implements ObjectCommand {
    @Override
    public void applyTo(ActiveObject object) {
      object.passivateIdle();
    }
  }

  /** The last message of a passivated object. */
  record Stop() implements ObjectCommand {
    @Override
    public void applyTo(ActiveObject object) {
      object.actor.stop();
    }
  }
}
