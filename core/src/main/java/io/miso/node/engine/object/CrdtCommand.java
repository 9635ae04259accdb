package io.miso.node.engine.object;

import io.miso.crdt.ReplicaId;
import io.miso.node.engine.rights.Rights;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.identity.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The messages of a CRDT's actor. */
public sealed interface CrdtCommand {

  /** Calls the handler of this message. */
  void applyTo(CrdtCore crdt);

  /** The debounce timer has fired. */
  record SendChanges(Debouncer changes) implements CrdtCommand {
    @Override
    public void applyTo(CrdtCore crdt) {
      changes.expire();
    }
  }

  /** A peer has answered a bounded counter that needs rights for an operation, or the wait is overdue. */
  record RightsFetched(Rights.Message result) implements CrdtCommand {
    @Override
    public void applyTo(CrdtCore crdt) {
      crdt.handle(result);
    }
  }

  /** A peer has answered a request of an exchange that spreads rights. */
  record ExchangeAnswered(RightsQuestion question, Runnable nextStep) implements CrdtCommand {
    @Override
    public void applyTo(CrdtCore crdt) {
      nextStep.run();
    }
  }

  /** A peer has named the replica id under which it accepts rights, or has declined with null. */
  record InvitationAnswered(
      NodeId peer, @Nullable ReplicaId id, Consumer<@Nullable ReplicaId> nextStep)
      implements CrdtCommand {
    @Override
    public void applyTo(CrdtCore crdt) {
      nextStep.accept(id);
    }
  }

  /** An exchange of rights has waited long enough for its peers. */
  record ExchangeTimedOut(Runnable nextStep) implements CrdtCommand {
    @Override
    public void applyTo(CrdtCore crdt) {
      nextStep.run();
    }
  }

  /** The last message of a passivated CRDT. */
  record Stop() implements CrdtCommand {
    @Override
    public void applyTo(CrdtCore crdt) {
      crdt.actor().stop();
    }
  }
}
