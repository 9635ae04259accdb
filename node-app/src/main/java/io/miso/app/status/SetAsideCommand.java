package io.miso.app.status;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.terminal.Launcher;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.grpc.node.v1.SetAsideRequest;
import io.miso.grpc.node.v1.SetAsideRequest.Action;
import io.miso.grpc.node.v1.SetAsideResponse;
import io.miso.grpc.node.v1.SetAsideValue;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code miso set-aside}: lists, restores and discards the values that a node has set aside. */
@Command(
    name = "set-aside",
    description = {
      "List, restore or discard the values that a node has set aside because a peer may have deleted them.",
      "Exits with 1 if a NAME is not found, a value was not restored, or a file is damaged. A repetition counts no value twice, but can bring back one that was deleted meanwhile."
    })
public final class SetAsideCommand implements Callable<Integer> {
  /** Each value of a page may have to wait for its initial fetch. */
  private static final int PAGE_MINUTES = 10;

  @Mixin
  private NodeOption node = new NodeOption();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FUNCTION",
      description = "Default: all functions.")
  private String function = "";

  @Parameters(
      index = "1..*",
      paramLabel = "NAME",
      description = "Names or Redis keys. Default: all.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = {"-o", "--object"},
      paramLabel = "ID",
      description = "Only this object, such as db0. Default: all objects.")
  private String object = "";

  @Option(
      names = "--restore",
      description = "Merge the values into the present data, on all nodes.")
  private boolean restores;

  @Option(names = "--discard", description = "Delete the values permanently.")
  private boolean discards;

  @Option(
      names = "--dismiss-kept",
      description = "Stop reporting the values that the node has kept. Changes no data.")
  private boolean dismisses;

  @Mixin
  private Output output = new Output();

  private final Set<String> found = new HashSet<>();
  private boolean hasReadAll;
  private long done;
  private long expired;
  private long remaining;
  private long unconfirmed;
  private long damaged;

  @Override
  public Integer call() {
    Action action = action();
    SetAsideRequest.Builder request = SetAsideRequest.newBuilder()
        .setAction(action)
        .setFunction(function)
        .setObjectId(object)
        .addAllNames(names);
    try (NodeConnection connection = new NodeConnection(node.address())) {
      boolean continues = true;
      while (continues) {
        SetAsideResponse page = connection.ask(stub ->
            stub.withDeadlineAfter(PAGE_MINUTES, TimeUnit.MINUTES).setAside(request.build()));
        boolean hasReader = report(page);
        continues = page.hasNext() && (hasReader || action != Action.LIST);
        request.setCursor(page.getNext());
      }
    }
    output.print(
        () -> List.of(summary(action)),
        () -> action == Action.LIST ? List.of() : List.of(totals()));
    if (unconfirmed > 0) {
      System.err.println(
          "warning: the node keeps " + Plural.of(unconfirmed, "restored value")
              + " set aside, because a node that may remember an earlier deletion has not answered."
              + " Once all nodes are connected, restore each value again if it is missing and still wanted, and discard the others");
    }
    requireMatches(action);
    return damaged > 0 || (restores && remaining > 0) ? 1 : 0;
  }

  private void requireMatches(Action action) {
    List<String> unknown = names.stream().filter(name -> !found.contains(name)).toList();
    if (hasReadAll && !unknown.isEmpty()) {
      throw noMatch("named '" + String.join("', '", unknown) + "'");
    }
    if (action != Action.LIST
        && done + expired + remaining == 0
        && !(function.isEmpty() && object.isEmpty())) {
      throw noMatch("of that function or object");
    }
  }

  private UserFailure noMatch(String selection) {
    return new UserFailure("the node has " + (dismisses ? "kept" : "set aside") + " no value "
        + Printable.of(selection) + "; '" + Launcher.command() + " set-aside' lists the values");
  }

  private Action action() {
    if (Stream.of(restores, discards, dismisses).filter(isGiven -> isGiven).count() > 1) {
      throw new Misuse("give only one of --restore, --discard and --dismiss-kept");
    }
    if (restores || discards) {
      return restores ? Action.RESTORE : Action.DISCARD;
    }
    return dismisses ? Action.DISMISS_KEPT : Action.LIST;
  }

  /** Returns false if the reader has closed the output. */
  private boolean report(SetAsideResponse page) {
    found.addAll(page.getFoundNamesList());
    hasReadAll = !page.hasNext();
    done += page.getDone();
    expired += page.getExpired();
    remaining += page.getValuesCount();
    unconfirmed += page.getUnconfirmedCount();
    damaged += page.getDamageCount();
    page.getDamageList().forEach(message -> System.err.println(Printable.of(message)));
    return print("kept", page.getKeptList())
        && print("unconfirmed", page.getUnconfirmedList())
        && print(restores ? "not restored" : "set aside", page.getValuesList());
  }

  private boolean print(String state, List<SetAsideValue> values) {
    return output.print(
        () -> values.stream().map(value -> line(state, value)).toList(),
        () -> values.stream().map(value -> members(state, value)).toList());
  }

  private static String line(String state, SetAsideValue value) {
    String detail = value.getRefusal().isEmpty() ? value.getPreview() : value.getRefusal();
    return Printable.of(state + ": " + value.getType() + " '" + value.getName() + "' of "
        + new ObjectKey(value.getFunction(), value.getObjectId())
        + (detail.isEmpty() ? "" : ": " + detail));
  }

  private static Map<String, Object> members(String state, SetAsideValue value) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("state", state);
    members.put("function", value.getFunction());
    members.put("object", value.getObjectId());
    members.put("name", value.getName());
    members.put("type", value.getType());
    members.put("preview", value.getPreview());
    members.put("file", value.getFile());
    members.put("refusal", value.getRefusal());
    return members;
  }

  private String summary(Action action) {
    return switch (action) {
      case RESTORE ->
        "restored " + Plural.of(done, "value")
            + (expired == 0 ? "" : "; dropped " + Plural.of(expired, "expired value"))
            + (remaining == 0 ? "" : "; " + Plural.of(remaining, "value") + " still set aside");
      case DISCARD -> "discarded " + Plural.of(done, "value");
      case DISMISS_KEPT -> "dismissed " + Plural.of(done, "kept value");
      case LIST, UNRECOGNIZED ->
        Plural.of(remaining, "value") + " set aside"
            + (remaining == 0 ? "" : "; add --restore or --discard");
    };
  }

  private Map<String, Long> totals() {
    return new TreeMap<>(Map.of(
        "done",
        done,
        "unconfirmed",
        unconfirmed,
        "expired",
        expired,
        "remaining",
        remaining,
        "damaged",
        damaged));
  }
}
