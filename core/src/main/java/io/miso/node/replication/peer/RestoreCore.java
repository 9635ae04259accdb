package io.miso.node.replication.peer;

import io.miso.node.engine.table.Replication;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Restore;
import io.miso.node.replication.exchange.RestoreExchange;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs one {@link Restore}, after the first discovery round: its timer, and its way to the holders. */
final class RestoreCore implements Core<Consumer<Restore>>, Restore.Effects {
  private final PeerCore.Scope scope;
  private final PeerTable table;
  private final ObjectKey object;
  private final String name;
  private final Replication.FetchEnd proceed;
  private final Runner<Consumer<Restore>> runner;
  private final Restore restore;

  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  RestoreCore(
      PeerCore.Scope scope,
      PeerTable table,
      ObjectKey object,
      String name,
      Replication.FetchEnd proceed,
      Runner<Consumer<Restore>> runner) {
    this.scope = scope;
    this.table = table;
    this.object = object;
    this.name = name;
    this.proceed = proceed;
    this.runner = runner;
    this.restore = new Restore(scope.settings().restore().timeout(), this);
    scope
        .firstRound()
        .apply(object.function())
        .whenComplete((done, failure) ->
            runner.tell(all -> all.begin(holders(scope, table, object.function()))));
  }

  @Override
  public void handle(Consumer<Restore> message) {
    message.accept(restore);
    if (restore.isOver()) {
      scope.events().restored(restore.result());
      runner.stop();
    }
  }

  /** Who can be asked about a function. */
  static List<NodeId> holders(PeerCore.Scope scope, PeerTable table, String function) {
    List<NodeId> holding = scope.directory().view().holdingPeers(function);
    return holding.isEmpty()
        ? holding
        : holding.stream().filter(node -> table.get(node) != null).toList();
  }

  @Override
  public void startDeadline(Duration timeout) {
    runner.tellAfter("deadline", timeout, Restore::deadlinePassed);
  }

  @Override
  public void ask(NodeId holder) {
    RestoreExchange.Listener answered = new RestoreExchange.Listener() {
      @Override
      public void accept(Boolean hadState) {
        runner.tell(asking -> asking.answered(hadState));
      }

      @Override
      public void unanswered() {
        runner.tell(Restore::unreachable);
      }
    };
    @Nullable Mailbox<PeerCore.Command> peer = table.get(holder);
    if (peer == null) {
      answered.unanswered();
    } else {
      peer.tell(new PeerCore.Ask(object, name, answered));
    }
  }

  @Override
  public void proceed() {
    proceed.run();
  }

  @Override
  public void proceedUnanswered() {
    proceed.unanswered();
  }
}
