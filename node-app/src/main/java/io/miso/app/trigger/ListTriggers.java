package io.miso.app.trigger;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.Table;
import io.miso.app.terminal.UserFailure;
import io.miso.grpc.node.v1.DeadLetter;
import io.miso.grpc.node.v1.TriggerFigures;
import io.miso.grpc.node.v1.TriggerRequest;
import io.miso.grpc.node.v1.TriggerRequest.Action;
import io.miso.grpc.node.v1.TriggerStatus;
import io.miso.node.operation.KeyNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code miso trigger list}. */
@Command(
    name = "list",
    description = "Show the triggers with their lag and errors, or the dead letters of one.")
final class ListTriggers implements Runnable {
  @Parameters(arity = "0..1", paramLabel = "NAME", description = "Only this trigger.")
  private String name = "";

  @Option(names = "--dead", description = "Show the trigger's dead letters.")
  private boolean showsLetters;

  @Mixin
  private NodeOption node = new NodeOption();

  @Mixin
  private Output output = new Output();

  @Override
  public void run() {
    if (showsLetters) {
      showLetters();
      return;
    }
    List<TriggerStatus> triggers = NodeConnection.status(node.address()).getTriggersList().stream()
        .filter(each -> name.isEmpty() || each.getName().equals(name))
        .toList();
    if (triggers.isEmpty() && !name.isEmpty()) {
      throw new UserFailure(
          "there is no trigger '" + name + "'; 'miso trigger list' shows the names");
    }
    output.print(
        () -> triggers.isEmpty() ? List.of("no triggers") : lines(triggers),
        () -> triggers.stream().map(TriggerObject::members).toList());
  }

  private static List<String> lines(List<TriggerStatus> triggers) {
    Table table = new Table(
        "NAME",
        "FUNCTION",
        "SELECTS",
        "STATE",
        "NODE",
        ">DELIVERED",
        ">PENDING",
        ">LAG",
        ">DEAD",
        ">TRIMMED",
        "URL");
    List<String> errors = new ArrayList<>();
    for (TriggerStatus each : triggers) {
      TriggerFigures figures = each.getFigures();
      table.row(
          each.getName(),
          each.getFunction(),
          each.getObjects().isEmpty()
              ? each.getKeys()
              : ("objects " + each.getObjects() + " " + each.getKeys()).strip(),
          each.getState(),
          each.getNode().isEmpty() ? "-" : each.getNode(),
          figures.getDelivered(),
          figures.getPending(),
          figures.getLagMs() / 1_000 + " s",
          figures.getDeadLetters(),
          figures.getTrimmed(),
          each.getUrl());
      if (each.getRemovalMs() != 0) {
        errors.add(each.getName() + ": no longer in the configuration; its progress stays until "
            + Instant.ofEpochMilli(each.getRemovalMs()));
      }
      if (each.getFormerRemovalMs() != 0) {
        errors.add(each.getName() + ": the progress of its former function or pattern stays until "
            + Instant.ofEpochMilli(each.getFormerRemovalMs()));
      }
      if (!figures.getLastError().isEmpty()) {
        errors.add(Printable.of(each.getName() + ": " + figures.getLastError()));
      }
    }
    return Stream.concat(table.lines("").stream(), errors.stream()).toList();
  }

  private void showLetters() {
    if (name.isEmpty()) {
      throw new UserFailure.Misuse("--dead needs the name of a trigger");
    }
    List<Map<String, Object>> letters = TriggerChange.ask(
            node,
            TriggerRequest.newBuilder().setAction(Action.LIST_DEAD_LETTERS).setName(name))
        .getDeadLettersList()
        .stream()
        .map(ListTriggers::letterMembers)
        .toList();
    Table table = new Table("ID", "OBJECT", "KEY", "ENTRY", "FAILED", "ERROR");
    letters.forEach(letter -> table.row(letter.values().toArray()));
    output.print(
        () -> letters.isEmpty() ? List.of("no dead letters") : table.lines(""), () -> letters);
  }

  private static Map<String, Object> letterMembers(DeadLetter letter) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("id", letter.getEventId());
    members.put("object", letter.getObjectId());
    members.put("key", KeyNames.text(letter.getName()));
    members.put("entry", letter.getEntry());
    members.put("failedAt", Instant.ofEpochMilli(letter.getFailedMs()).toString());
    members.put("error", letter.getError());
    return members;
  }
}
