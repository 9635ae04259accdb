package io.miso.redis.admin;

import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.engine.DatabaseFigures;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.admin.InfoReport.Section;
import io.miso.redis.command.Call;
import io.miso.redis.command.Flag;
import io.miso.redis.context.ServerContext;
import io.miso.redis.resp.Reply;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** {@code INFO} and {@code LASTSAVE}. */
final class InfoCommand {
  private static final Set<Section> DEFAULT =
      EnumSet.complementOf(EnumSet.of(Section.COMMANDSTATS, Section.LATENCYSTATS));
  private static final Set<Section> FROM_DATABASES = EnumSet.of(Section.KEYSPACE, Section.MISO);

  private final ServerContext context;

  private long startedMs;
  private long startedSteadyMs;

  /** The node's latest status. A command inside {@code MULTI} or a script cannot wait for a new one. */
  private volatile StatusResponse status = StatusResponse.getDefaultInstance();

  InfoCommand(ServerContext context) {
    this.context = context;
  }

  void register(ServerGroup server) {
    context.onStart(() -> {
      startedMs = NodeClock.system().millis();
      startedSteadyMs = NodeClock.system().steadyMillis();
      refreshStatus();
    });
    server.add(
        "info",
        -1,
        this::info,
        "Returns figures about the node, its peers, and the databases of the client's function.");
    server.add(
        "lastsave",
        1,
        call -> Reply.of(startedMs / 1000),
        "Returns the time at which the port was opened. MISO stores changes continuously.",
        Flag.FAST);
  }

  private Reply info(Call call) {
    Set<Section> sections = sections(call);
    List<DatabaseFigures> databases = sections.stream().anyMatch(FROM_DATABASES::contains)
        ? IntStream.range(0, ObjectKey.DATABASES)
            .mapToObj(index -> call.db(index).figures())
            .toList()
        : List.of();

    Duration uptime = Duration.ofMillis(NodeClock.system().steadyMillis() - startedSteadyMs);
    InfoText text = new InfoReport(
            context, call.client(), databases, startedMs, uptime, call.db().nowMs())
        .write(sections);
    if (!sections.contains(Section.MISO)) {
      return text.reply();
    }
    boolean isOperator = call.client().isOperator();
    // Stale figures of the uplink could claim that unsent data has left the site.
    return call.isNested()
        ? InfoReport.addStatus(text, status.toBuilder().clearSite().build(), isOperator)
        : call.defer(() ->
            refreshStatus().thenApply(current -> InfoReport.addStatus(text, current, isOperator)));
  }

  private CompletionStage<StatusResponse> refreshStatus() {
    return context.node().operations().status().thenApply(current -> {
      status = current;
      return current;
    });
  }

  private static Set<Section> sections(Call call) {
    Set<Section> sections = call.size() == 1 ? DEFAULT : EnumSet.noneOf(Section.class);
    for (int i = 1; i < call.size(); i++) {
      String name = call.option(i);
      switch (name) {
        case "all", "everything" -> sections.addAll(EnumSet.allOf(Section.class));
        case "default" -> sections.addAll(DEFAULT);
        default ->
          Arrays.stream(Section.values())
              .filter(section -> section.key().equals(name))
              .forEach(sections::add);
      }
    }
    return sections;
  }
}
