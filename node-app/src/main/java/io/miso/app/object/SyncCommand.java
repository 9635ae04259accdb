package io.miso.app.object;

import io.miso.app.object.FunctionArguments.ObjectArguments;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.Table;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.sdk.NodeInfo;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.SyncResult;
import io.miso.sdk.SyncScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code miso sync}: waits until other nodes have a node's state of an object. */
@Command(
    name = "sync",
    description = {
      "Wait until the other nodes have this node's state of an object, and list those that do not.",
      "Exits with 1 if a node is missing or unreachable. Registers the function with the node for ten minutes."
    })
public final class SyncCommand implements Callable<Integer> {
  private static final long MAX_SECONDS = 600;

  @Mixin
  private ObjectArguments where = new ObjectArguments();

  @Option(
      names = "--scope",
      paramLabel = "site|parent|all",
      converter = ScopeName.class,
      description = "Wait for this site (the default), for its parent site too, or for all sites.")
  private SyncScope scope = SyncScope.SITE;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait, at most " + MAX_SECONDS + ". Default: ${DEFAULT-VALUE}.")
  private long timeoutSeconds = 5;

  @Mixin
  private Output output = new Output();

  static final class ScopeName implements ITypeConverter<SyncScope> {
    @Override
    public SyncScope convert(String argument) {
      return Stream.of(SyncScope.values())
          .filter(each -> each.name().equalsIgnoreCase(argument))
          .findFirst()
          .orElseThrow(() -> new TypeConversionException("must be site, parent or all"));
    }
  }

  @Override
  public Integer call() {
    if (timeoutSeconds < 1 || timeoutSeconds > MAX_SECONDS) {
      throw new Misuse("--timeout must be from 1 to " + MAX_SECONDS + ", not " + timeoutSeconds);
    }
    return FunctionObject.use(where, used -> {
      SyncResult result = used.object().sync(scope, Duration.ofSeconds(timeoutSeconds));
      output.print(() -> lines(result), () -> List.of(members(used.object(), result)));
      if (!result.complete()) {
        throw new UserFailure(
            "some nodes or sites have not acknowledged. They receive the state later; run the command again to confirm it");
      }
      return 0;
    });
  }

  /** Only counts the nodes that have acknowledged, because there can be a thousand. */
  private List<String> lines(SyncResult result) {
    List<String> lines = new ArrayList<>();
    lines.add("acknowledged by " + Plural.of(result.acknowledged().size(), "node"));
    if (scope != SyncScope.SITE && result.complete() && result.acknowledged().isEmpty()) {
      lines.add("no other site replicates this object; 'status' shows the prefixes");
    }
    Table others = new Table("STATE", "NAME", "ADDRESS");
    result.missing().forEach(node -> others.row("missing", node.name(), node.address()));
    result.unreachable().forEach(node -> others.row("unreachable", node.name(), node.address()));
    if (!others.isEmpty()) {
      lines.addAll(others.lines(""));
    }
    return lines;
  }

  private Map<String, Object> members(StatefulObject object, SyncResult result) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("function", object.function());
    members.put("object", object.id());
    members.put("scope", scope.name().toLowerCase(Locale.ROOT));
    members.put("complete", result.complete());
    members.put("acknowledged", nodes(result.acknowledged()));
    members.put("missing", nodes(result.missing()));
    members.put("unreachable", nodes(result.unreachable()));
    return members;
  }

  private static List<Map<String, Object>> nodes(List<NodeInfo> nodes) {
    return nodes.stream().map(SyncCommand::node).toList();
  }

  private static Map<String, Object> node(NodeInfo node) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("node", node.name());
    members.put("id", node.nodeId());
    members.put("address", node.address());
    return members;
  }
}
