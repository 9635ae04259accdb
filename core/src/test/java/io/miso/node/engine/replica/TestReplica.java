package io.miso.node.engine.replica;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.List;

/** One node's replica of a CRDT, which performs steps as the engine does. */
final class TestReplica {
  final RecordedTarget target;
  final ReplicaUpdater updater;
  private final CrdtType type;

  TestReplica(CrdtType type, int node, NodeClock clock) {
    this.type = type;
    CrdtKey key = new CrdtKey(ObjectKey.defaultOf("f"), "c", type);
    target = new RecordedTarget(key, Durability.NONE, Published.empty(type, true));
    updater = target.updater(new Births(TestNodes.id(node)), clock);
  }

  StepResult perform(Step step) {
    return updater.perform(List.of(step), null).get(0);
  }

  StepResult write(Update update) {
    return perform(new Step.Change(update));
  }

  OperationResult read(Question.What what) {
    return read(new Question(List.of(), what));
  }

  OperationResult read(Question question) {
    Crdt<?> state = ((StepResult.State) perform(Step.Look.LOOK)).state();
    return OperationResult.of(type, state, question);
  }

  /** Joins all deltas of another replica. */
  void receive(TestReplica peer) {
    peer.target.replicated.forEach(updater::join);
  }
}
