package io.miso.node.replication.peer;

import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.fetch.Question;
import java.util.function.Consumer;

/** Asks the peer for its replicas, without a deadline. */
record Ask(ObjectKey object, String name, Consumer<Boolean> reply)
    implements PeerCore.Command, Question {
  @Override
  public void answered(boolean complete) {
    reply.accept(complete);
  }

  @Override
  public void unanswered() {
    reply.accept(false);
  }

  @Override
  public void on(PeerCore core) {
    core.peer().fetchTarget().add(this);
    core.peer().flushFetches(core.now());
  }
}
